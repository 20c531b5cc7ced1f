//! `window.tabraftActivity`, for `www/experiments/conditions.js` and `changes.js`. It is no part of the console API.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use wasm_bindgen::JsValue;

use super::Api;
use super::arguments::Arguments;
use super::results::{done, number, plain};
use crate::activities::Guard;
use model::ApiError;
use model::settings::activity::Kind;
use storage::ledger::{self, Experiment};

pub fn install(api: &Api) {
    // Calls name their activity, because a run that has moved away can make calls after the next one has begun here.
    let guards = crate::leak(RefCell::<BTreeMap<u64, Rc<Guard>>>::default());
    let guard = move |args: &Arguments| {
        guards
            .borrow()
            .get(&args.node(0, "id")?)
            .cloned()
            .ok_or_else(ApiError::closed)
    };
    api.add("begin", move |me, args| async move {
        let kind = Kind::Experiment {
            title: args.text(0, "title")?,
            is_portable: args.0.get(1).is_truthy(),
            is_endurance: args.0.get(3).is_truthy(),
        };
        let takes_over = args.0.get(2).is_truthy();
        let guard = if takes_over {
            me.activities.take_over(kind).await?
        } else {
            me.activities.begin(kind).await?
        };
        let id = guard.id.0;
        guards.borrow_mut().insert(id, guard.into());
        Ok(number(id))
    });
    api.add("lost", move |_, args| async move {
        // The guard must not be kept during the wait, or the activity could never end.
        let lost = guard(&args)?.exclusive_lock_lost();
        lost.await;
        Ok(JsValue::UNDEFINED)
    });
    api.add("add", move |_, args| async move {
        let guard = guard(&args)?;
        done(
            guard
                .set_conditions(guard.conditions().then(args.change(1)?))
                .await,
        )
    });
    api.add("replace", move |_, args| async move {
        done(guard(&args)?.set_conditions(args.change(1)?).await)
    });
    api.add("end", move |me, args| async move {
        let guard = guard(&args)?;
        if args.0.get(1).is_truthy() {
            guard.mark_moved();
        }
        guards.borrow_mut().remove(&guard.id.0);
        drop(guard);
        // Real nodes hear of it from their tabs.
        if me.page.capabilities.time {
            me.control()?.settings.sync().await?;
        }
        Ok(JsValue::UNDEFINED)
    });
    api.add_for_nodes("note", |me, args| async move {
        let identity = me.peers.connected().await?.identity;
        let note = |stored: &mut Experiment| stored.title = args.0.get(0).as_string();
        ledger::change(&me.peers.page.name, identity, &note).await?;
        Ok(JsValue::UNDEFINED)
    });
    // Returns whether *Keep writing* was on before.
    api.add_for_nodes("keepWriting", |me, args| async move {
        let (was_on, is_on) = (me.counter.is_on(), args.0.get(0).is_truthy());
        if was_on != is_on {
            me.counter.switch(is_on).await?;
        }
        Ok(was_on.into())
    });
    api.add_for_nodes("unpin", |me, _| async move {
        me.windows.unpin();
        Ok(JsValue::UNDEFINED)
    });
    api.add("noted", |me, _| async move {
        plain(&ledger::read::<Experiment>(&me.page.name).await?.title)
    });
    api.add("undoMeasurement", |me, _| async move {
        done(me.measure.undo_abandoned().await)
    });
}
