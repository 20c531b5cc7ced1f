//! Channels between the tabs of an origin: each is a `BroadcastChannel`. They guarantee neither delivery nor
//! the order of messages from different senders.
//!
//! The page of a simulated cluster has no other tabs. There, all channels lead to one [`Port`] instead.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use js_sys::Uint8Array;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use web_sys::{BroadcastChannel, MessageEvent};

/// Where messages go instead of to other tabs. Gets the channel's name and the message.
type Port = Rc<dyn Fn(&str, &JsValue) -> Result<(), JsValue>>;
type Hear = Rc<RefCell<dyn FnMut(JsValue)>>;

thread_local! {
    static PORT: RefCell<Option<Port>> = const { RefCell::new(None) };
    /// What listens to the port, by the number of the channel's end.
    static HEARING: RefCell<BTreeMap<u64, (String, Hear)>> = const { RefCell::new(BTreeMap::new()) };
    static ENDS: Cell<u64> = const { Cell::new(0) };
}

/// Makes all channels that are opened from now on lead to this port.
pub fn lead_to(port: impl Fn(&str, &JsValue) -> Result<(), JsValue> + 'static) {
    PORT.set(Some(Rc::new(port)));
}

/// Passes on a message that has come through the port.
pub fn arrive(name: &str, message: &JsValue) {
    let hearing: Vec<Hear> = HEARING.with_borrow(|all| {
        let named = all.values().filter(|(channel, _)| channel == name);
        named.map(|(_, hear)| hear.clone()).collect()
    });
    for hear in hearing {
        (hear.borrow_mut())(message.clone());
    }
}

/// One end of a channel. It doesn't receive its own messages.
pub struct Channel(End);

enum End {
    Tabs {
        channel: BroadcastChannel,
        _on_message: Option<Closure<dyn FnMut(MessageEvent)>>,
    },
    Port {
        port: Port,
        name: String,
        number: u64,
    },
}

impl Channel {
    /// Opens an end that only sends.
    ///
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn sender(name: &str) -> Result<Self, JsValue> {
        if let Some(port) = PORT.with_borrow(Clone::clone) {
            return Ok(Self::through(port, name));
        }
        Ok(Self(End::Tabs {
            channel: BroadcastChannel::new(name)?,
            _on_message: None,
        }))
    }

    fn through(port: Port, name: &str) -> Self {
        let number = ENDS.get() + 1;
        ENDS.set(number);
        let name = name.to_owned();
        Self(End::Port { port, name, number })
    }

    /// Opens an end that calls `hear` with every message, until it is dropped.
    ///
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn receiver(name: &str, mut hear: impl FnMut(JsValue) + 'static) -> Result<Self, JsValue> {
        if let Some(port) = PORT.with_borrow(Clone::clone) {
            let end = Self::through(port, name);
            if let End::Port { number, .. } = end.0 {
                let hear: Hear = Rc::new(RefCell::new(hear));
                HEARING.with_borrow_mut(|all| all.insert(number, (name.to_owned(), hear)));
            }
            return Ok(end);
        }
        let channel = BroadcastChannel::new(name)?;
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            hear(event.data());
        });
        channel.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        Ok(Self(End::Tabs {
            channel,
            _on_message: Some(on_message),
        }))
    }

    /// # Errors
    /// If the channel is closed or the message is too large to copy.
    pub fn send(&self, message: &JsValue) -> Result<(), JsValue> {
        match &self.0 {
            End::Tabs { channel, .. } => channel.post_message(message),
            End::Port { port, name, .. } => port(name, message),
        }
    }

    /// # Errors
    /// As [`Channel::send`].
    pub fn send_bytes(&self, bytes: &[u8]) -> Result<(), JsValue> {
        self.send(&Uint8Array::from(bytes))
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        match &self.0 {
            End::Tabs { channel, .. } => {
                channel.set_onmessage(None);
                channel.close();
            }
            End::Port { number, .. } => {
                HEARING.with_borrow_mut(|all| drop(all.remove(number)));
            }
        }
    }
}

/// The bytes of a message, if it is a `Uint8Array`.
pub fn bytes_of(message: &JsValue) -> Option<Vec<u8>> {
    message.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec)
}

/// Encodes messages as plain objects. Bytes stay bytes.
pub fn serializer() -> serde_wasm_bindgen::Serializer {
    serde_wasm_bindgen::Serializer::json_compatible().serialize_bytes_as_arrays(false)
}
