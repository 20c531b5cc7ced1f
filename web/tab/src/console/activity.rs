//! `window.tabraftActivity`, for the scripts in `www/experiments`. It is no part of the console API.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use wasm_bindgen::JsValue;

use super::Api;
use super::arguments::Arguments;
use super::results::{done, number, plain};
use crate::activities::Guard;
use model::Actor;
use model::settings::activity::Kind;
use model::{ApiError, Change};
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
    // A value for every setting that can change: its default, unless this kind of cluster decides it.
    api.add("defaults", |me, _| async move {
        let settings = me.page.settings();
        plain(&Change::to(&settings).then(settings.change_to_defaults()))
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
            me.act(Actor::Script, me.counter.switching(is_on)).await?;
        }
        Ok(was_on.into())
    });
    api.add_for_nodes("faults", |me, _| async move {
        me.peers.refresh().await?;
        plain(&me.faults())
    });
    api.add_for_nodes("unpin", |me, _| async move {
        me.windows.unpin();
        Ok(JsValue::UNDEFINED)
    });
    // Whether a node couldn't start from its disk. Only a disk of this browser can be read and damaged.
    api.add_for_nodes("isDamaged", |me, args| async move {
        let id = args.node(0, "id")?;
        let is_damaged = me.disks.is_local(id) && me.disks.replay(id).await?.damage.is_some();
        Ok(is_damaged.into())
    });
    api.add("noted", |me, _| async move {
        plain(&ledger::read::<Experiment>(&me.page.name).await?.title)
    });
    api.add("undoMeasurement", |me, _| async move {
        done(me.measure.undo_abandoned().await)
    });
}
