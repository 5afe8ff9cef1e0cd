//! The protocols that scripts can name. The engine knows no protocol except through a [`Registry`].

use std::fmt;
use std::sync::Arc;

use crate::erased::{self, DynProtocol, Erased};
use crate::info::ProtocolInfo;
use crate::loaded::Deferred;
use crate::module::{Module, ProtocolSummary, Transport};
use crate::remote::{self, Host, RemoteCall, RemoteError};
use crate::view::{Describe, Fields};

/// Encodes a call to a node that runs in a worker.
pub type WriteCall = fn(&RemoteCall<Erased>) -> Vec<u8>;

/// One module of a [`Registry`].
#[derive(Clone)]
pub struct Registration {
    module: &'static Module,
    pub(crate) info: Option<Arc<ProtocolInfo>>,
    pub(crate) protocol: Option<&'static dyn DynProtocol>,
    write_call: Option<WriteCall>,
    open_host: Option<fn() -> Box<dyn Host>>,
    deferred: Option<Arc<dyn Deferred>>,
}

impl Registration {
    /// The protocol `P` under its own key, directly on the simulated network.
    pub fn of<P: Describe>() -> Self {
        Self::new::<P>(const { &Module { key: P::KEY, protocol: P::KEY, transport: Transport::Direct } })
    }

    /// The protocol `P` as this module, for example over another transport.
    pub fn new<P: Describe>(module: &'static Module) -> Self {
        Self::with_info::<P>(module, ProtocolInfo::of::<P>())
    }

    /// A protocol whose nodes cannot run in workers. A test that needs no more compiles sooner with it.
    pub fn local<P: Describe>(module: &'static Module) -> Self {
        let info = Some(Arc::new(ProtocolInfo::of::<P>()));
        Self { info, protocol: Some(erased::erase::<P>()), ..Self::absent(module) }
    }

    /// A protocol whose scripts can be read and completed, but not run.
    pub fn vocabulary<P: Describe>(module: &'static Module) -> Self {
        Self { info: Some(Arc::new(ProtocolInfo::vocabulary::<P>())), ..Self::absent(module) }
    }

    /// A module that exists but is not in this build, so that an error can say so.
    pub fn absent(module: &'static Module) -> Self {
        Self { module, info: None, protocol: None, write_call: None, open_host: None, deferred: None }
    }

    /// A protocol with this description, such as one that was [loaded at run time](crate::loaded). `P` is the type of its
    /// values.
    pub fn with_info<P: Describe>(module: &'static Module, info: ProtocolInfo) -> Self {
        Self {
            info: Some(Arc::new(info)),
            protocol: Some(erased::erase::<P>()),
            write_call: Some(erased::write_call::<P>),
            open_host: Some(remote::host::<P>),
            ..Self::absent(module)
        }
    }

    /// A module that is loaded when something first names it. [`Registry::summaries`] leaves it out.
    pub fn deferred(module: &'static Module, deferred: Arc<dyn Deferred>) -> Self {
        Self { deferred: Some(deferred), ..Self::absent(module) }
    }

    fn summary(&self) -> Option<ProtocolSummary> {
        let ProtocolInfo { title, summary, welcome, .. } = **self.info.as_ref()?;
        Some(ProtocolSummary { module: self.module, title, summary, welcome })
    }
}

/// A list of protocols. Cloning is cheap, and the first protocol is the one that an empty script runs.
#[derive(Clone, Default)]
pub struct Registry(Arc<Vec<Registration>>, &'static str);

impl Registry {
    /// An empty registry.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds the protocol `P` under its own key.
    #[must_use]
    pub fn with<P: Describe>(self) -> Self {
        self.with_registration(Registration::of::<P>())
    }

    /// Adds a registration. It replaces one with the same module key, in place.
    #[must_use]
    pub fn with_registration(mut self, new: Registration) -> Self {
        let all = Arc::make_mut(&mut self.0);
        match all.iter_mut().find(|old| old.module.key == new.module.key) {
            Some(old) => *old = new,
            None => all.push(new),
        }
        self
    }

    /// Sets the advice for a script that names a protocol which is not here.
    #[must_use]
    pub fn with_advice(self, advice: &'static str) -> Self {
        Self(self.0, advice)
    }

    /// What [`with_advice`](Self::with_advice) has set.
    pub fn advice(&self) -> &'static str {
        self.1
    }

    /// All modules, including [absent](Registration::absent) ones.
    pub fn modules(&self) -> impl Iterator<Item = &'static Module> + Clone {
        self.0.iter().map(|registration| registration.module)
    }

    /// The key of each protocol, once.
    pub fn keys(&self) -> impl Iterator<Item = &'static str> + Clone {
        self.modules().filter(|module| module.transport == Transport::Direct).map(|module| module.protocol)
    }

    /// A summary of each module that is present.
    pub fn summaries(&self) -> Vec<ProtocolSummary> {
        self.0.iter().filter_map(Registration::summary).collect()
    }

    /// The summary of the module with this key, if it is present or can be loaded.
    pub fn summary(&self, module: &str) -> Option<ProtocolSummary> {
        self.find(module)?.summary()
    }

    /// The description of the module with this key, if it is present.
    pub fn info(&self, module: &str) -> Option<&ProtocolInfo> {
        self.find(module)?.info.as_deref()
    }

    /// How calls to the nodes of this module are encoded, if they can run in workers.
    pub fn write_call(&self, module: &str) -> Option<WriteCall> {
        self.find(module)?.write_call
    }

    /// A host for one node of this module, to be run in a worker.
    ///
    /// # Errors
    /// The registry has no such module, or its nodes cannot run in workers.
    pub fn open_host(&self, module: &str) -> Result<Box<dyn Host>, RemoteError> {
        let open = self.find(module).and_then(|registration| registration.open_host);
        open.map(|open| open()).ok_or_else(|| RemoteError::NoSuchProtocol(module.to_owned()))
    }

    pub(crate) fn find(&self, module: &str) -> Option<&Registration> {
        let found = self.0.iter().find(|registration| registration.module.key == module)?;
        found.deferred.as_ref().map_or(Some(found), |deferred| deferred.load())
    }
}

/// Registries are equal if they list the same modules.
impl PartialEq for Registry {
    fn eq(&self, other: &Self) -> bool {
        self.modules().eq(other.modules())
    }
}

impl Eq for Registry {}

impl fmt::Debug for Registry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.modules().map(|module| module.key)).finish()
    }
}
