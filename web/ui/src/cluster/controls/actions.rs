//! Runs the actions of a menu. The menu closes when one of them has succeeded.

use std::future::Future;

use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::widgets::action::{ActionStatus, Said};
use model::ApiError;

#[derive(Clone, Copy)]
pub struct Actions {
    pub navigation: Navigation,
    /// Shows what goes wrong, next to the buttons.
    pub inside: ActionStatus,
    /// Shows what was done, below the map.
    pub below: ActionStatus,
}

impl Actions {
    pub fn new(below: ActionStatus) -> Self {
        Self {
            navigation: Navigation::get(),
            inside: ActionStatus::keeping(),
            below,
        }
    }

    pub fn run<S: Into<Said>>(self, action: impl Future<Output = Result<S, ApiError>> + 'static) {
        let open_menu = move || untrack(|| self.navigation.menu());
        let menu = open_menu();
        self.inside.run(async move {
            let done: Result<Said, _> = action.await.map(S::into);
            let is_open = menu.is_some() && open_menu() == menu;
            match &done {
                Ok(said) => {
                    if is_open {
                        self.navigation.close_menu();
                    }
                    if !self.below.is_past() {
                        self.below.say(said.clone());
                    }
                }
                Err(error) if !is_open => self.below.fail(error.clone()),
                Err(_) => {}
            }
            done
        });
    }
}
