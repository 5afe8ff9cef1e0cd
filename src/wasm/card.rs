//! Reads the page's request for a card. Getters are used, so that a protocol's module needs no deserializer.

use consensus_lab_engine::lab::Lab;
use consensus_lab_engine::lab::card::{CardRequest, plan_card};
use wasm_bindgen::prelude::*;

use crate::object::shown;

#[wasm_bindgen]
extern "C" {
    /// A `CardRequest` of `www/engine/messages.js`.
    type Request;

    #[wasm_bindgen(method, indexing_getter, structural)]
    fn number(this: &Request, field: &str) -> usize;
    #[wasm_bindgen(method, indexing_getter, structural)]
    fn flag(this: &Request, field: &str) -> bool;
    #[wasm_bindgen(method, indexing_getter, structural)]
    fn text(this: &Request, field: &str) -> Option<String>;
    #[wasm_bindgen(method, indexing_getter, structural)]
    fn numbers(this: &Request, field: &str) -> Vec<usize>;
}

/// Decides what the card of a table shows.
pub fn card_plan(lab: &mut dyn Lab, request: JsValue) -> Result<JsValue, JsValue> {
    let given: Request = request.unchecked_into();
    let request = CardRequest {
        since: given.number("since"),
        frame: given.number("frame"),
        headline: given.text("headline").unwrap_or_default(),
        text: given.text("text"),
        story_frames: given.numbers("storyFrames"),
        message_ids: given.numbers("messageIds"),
        own_columns: given.numbers("ownColumns"),
        shared_columns: given.numbers("sharedColumns"),
        is_explained: given.flag("isMain"),
        is_failure: given.flag("isFailure"),
        is_turning_point: given.flag("isTurningPoint"),
    };
    shown(&plan_card(lab, &request))
}
