//! Values whose types only their protocol knows.
//!
//! Each is a shared pointer that also leads to its protocol, so there is no global "current protocol". Cloning shares;
//! the adapter copies a value before it changes a shared one. `Hash` feeds the hasher exactly what the typed value
//! does, which is why typed and erased runs have the same fingerprints.

use std::any::Any;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use super::{DynProtocol, erase};
use crate::info::ProtocolInfo;
use crate::node::Data;
use crate::view::Describe;

const OWN_VALUE: &str = "a value is only given to the protocol that made it";

pub(super) trait Object: Any {
    fn protocol(&self) -> &'static dyn DynProtocol;
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

pub(super) trait Comparable: Object {
    fn equals(&self, other: &dyn Any) -> bool;
}

/// A value of type `T` that belongs to the protocol `P`.
struct Slot<P, T>(T, PhantomData<P>);

impl<P: Describe, T: Data> Object for Slot<P, T> {
    fn protocol(&self) -> &'static dyn DynProtocol {
        erase::<P>()
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.0.hash(&mut hasher);
    }
}

impl<P: Describe, T: Data> Comparable for Slot<P, T> {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<Self>().is_some_and(|other| self.0 == other.0)
    }
}

macro_rules! erased_value {
    ($(#[$doc:meta])* $name:ident: $object:ident) => {
        $(#[$doc])*
        #[derive(Clone)]
        pub struct $name(Rc<dyn $object>);

        impl $name {
            pub(super) fn new<P: Describe, T: Data>(value: T) -> Self {
                Self(Rc::new(Slot::<P, T>(value, PhantomData)))
            }

            pub(super) fn protocol(&self) -> &'static dyn DynProtocol {
                self.0.protocol()
            }

            pub(super) fn get<P: Describe, T: Data>(&self) -> &T {
                &(&*self.0 as &dyn Any).downcast_ref::<Slot<P, T>>().expect(OWN_VALUE).0
            }

            pub(super) fn get_mut<P: Describe, T: Data>(&mut self) -> &mut T {
                if Rc::strong_count(&self.0) > 1 {
                    *self = Self::new::<P, T>(self.get::<P, T>().clone());
                }
                let object: &mut dyn Any = Rc::get_mut(&mut self.0).expect("it was just made unique");
                &mut object.downcast_mut::<Slot<P, T>>().expect(OWN_VALUE).0
            }
        }

        impl Hash for $name {
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                self.0.hash_into(hasher);
            }
        }

        // Forwarding would link every protocol's `Debug` code into its wasm module.
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_struct(stringify!($name)).finish_non_exhaustive()
            }
        }
    };
}

erased_value! {
    /// A state, a disk or an observer. The engine never compares these, so their `Eq` code is not linked.
    Memory: Object
}

erased_value! {
    /// A message, a request, a note, a write or a set of parameters.
    Value: Comparable
}

impl Memory {
    /// The typed value, if it is one of this protocol and type.
    pub fn typed<P: Describe, T: Data>(&self) -> Option<&T> {
        (&*self.0 as &dyn Any).downcast_ref::<Slot<P, T>>().map(|slot| &slot.0)
    }
}

impl Value {
    /// The typed value, copied only if it is shared.
    pub(super) fn take<P: Describe, T: Data>(self) -> T {
        let slot = (self.0 as Rc<dyn Any>).downcast::<Slot<P, T>>().expect(OWN_VALUE);
        Rc::try_unwrap(slot).map_or_else(|shared| shared.0.clone(), |slot| slot.0)
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) || self.0.equals(&*other.0)
    }
}

impl Eq for Value {}

/// A timer, ordered as its protocol orders it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Timer(pub(super) Value);

impl Deref for Timer {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0
    }
}

impl Ord for Timer {
    fn cmp(&self, other: &Self) -> Ordering {
        if Rc::ptr_eq(&self.0.0, &other.0.0) { Ordering::Equal } else { self.protocol().compare_timers(self, other) }
    }
}

impl PartialOrd for Timer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// The rule switches. Every world has them, so they also carry the protocol's description.
#[derive(Clone, Debug)]
pub struct Rules {
    pub(super) switches: Value,
    pub(super) info: Arc<ProtocolInfo>,
}

impl PartialEq for Rules {
    fn eq(&self, other: &Self) -> bool {
        self.switches == other.switches
    }
}

impl Eq for Rules {}

impl Hash for Rules {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.switches.hash(hasher);
    }
}
