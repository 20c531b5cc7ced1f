//! Signs this page in to an etcd with authentication on, using a name, a password and the token that etcd
//! returns.

use super::endpoints::{Endpoint, RequestKind};
use super::fault::sign_in;
use super::news::News;
use super::request::Request;
use super::{Etcd, Json, Keys, json};
use crate::deadline::Deadline;
use browser::clock::{wall_ms, within};
use model::{ApiError, Code};

/// How many ranges of keys that a user may read are kept.
const RANGES_MAX: usize = 16;
/// A token younger than this was accepted a moment ago, in milliseconds. If a member doesn't know it, that
/// member is at fault.
pub const TOKEN_YOUNG_MS: f64 = 10_000.0;
/// Timeout for renewing a token that no request is waiting for, in milliseconds.
pub const RENEW_MS: f64 = 2_500.0;
/// Timeout for finding out what a user may read, in milliseconds.
const RIGHTS_MS: f64 = 2_500.0;

/// Kept only in memory, and only while the page is open.
pub struct Login {
    name: String,
    password: String,
    token: String,
    /// When the token was issued.
    since_ms: f64,
    /// What this user may read, once known.
    readable: Option<Vec<Keys>>,
}

impl Etcd {
    pub(super) fn token(&self) -> Option<String> {
        let login = self.0.login.borrow();
        login.as_ref().map(|login| login.token.clone())
    }

    /// How old the token is, in milliseconds.
    pub(super) fn token_age(&self) -> f64 {
        let login = self.0.login.borrow();
        login
            .as_ref()
            .map_or(0.0, |login| wall_ms() - login.since_ms)
    }

    /// Gets a token for a name and a password. Both are kept to get a new token when this one expires.
    ///
    /// # Errors
    /// `DENIED` if they are wrong; `BAD_ARGUMENT` if authentication is off; `UNREACHABLE`.
    pub async fn sign_in(
        &self,
        name: &str,
        password: &str,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        let token = self.authenticate(name, password, deadline).await?;
        *self.0.login.borrow_mut() = Some(Login {
            name: name.to_owned(),
            password: password.to_owned(),
            token,
            since_ms: wall_ms(),
            readable: None,
        });
        // This user may be allowed to read more.
        let mut endpoints = self.0.endpoints.borrow_mut();
        endpoints.iter_mut().for_each(Endpoint::forget_access);
        drop(endpoints);
        self.set_asks_who(false);
        // The readable data may be different now.
        self.tell_watches();
        Ok(())
    }

    /// Replaces the token `old`. Requests that notice at the same time that it is no longer valid share the
    /// new one.
    ///
    /// # Errors
    /// `DENIED` if the password was changed or the user was removed. Then the page is signed out.
    pub(super) async fn renew(
        &self,
        old: Option<&str>,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        let patience = deadline.left(f64::from(i32::MAX)) as u32;
        let Some(_first) = within(self.0.renewing.lock(), patience).await else {
            return Err(ApiError::new(
                Code::Timeout,
                "etcd did not renew this page's sign-in in time. Nothing was sent.",
            ));
        };
        let known = {
            let login = self.0.login.borrow();
            let login = login.as_ref().ok_or_else(sign_in)?;
            if Some(&login.token[..]) != old {
                return Ok(());
            }
            (login.name.clone(), login.password.clone())
        };
        let (name, password) = known;
        match self.authenticate(&name, &password, deadline).await {
            Ok(token) => {
                if let Some(login) = &mut *self.0.login.borrow_mut() {
                    (login.token, login.since_ms) = (token, wall_ms());
                }
                Ok(())
            }
            Err(error) if error.code == Code::Denied => {
                self.0.login.take();
                let sentence =
                    format!("etcd no longer accepts {name} with this password. Sign in again.");
                Err(ApiError::new(Code::Denied, sentence))
            }
            Err(error) => Err(error),
        }
    }

    async fn authenticate(
        &self,
        name: &str,
        password: &str,
        deadline: Deadline,
    ) -> Result<String, ApiError> {
        let body = format!(
            r#"{{"name":{},"password":{}}}"#,
            json::quoted(name),
            json::quoted(password)
        );
        let request = Request {
            path: "/v3/auth/authenticate",
            body: &body,
            kind: RequestKind::SignIn,
            target: None,
        };
        // Boxed because a call may have to authenticate first.
        let answer = Box::pin(self.call(&request, deadline.left(f64::MAX))).await?;
        Ok(answer.text("token"))
    }

    /// Whether etcd refuses to answer until a user signs in.
    pub fn asks_who(&self) -> bool {
        self.0.asks_who.get()
    }

    pub(super) fn set_asks_who(&self, asks: bool) {
        if self.0.asks_who.replace(asks) != asks {
            self.tell(News::SignIn(asks));
            // Watchers will read again, and see why they no longer can.
            self.tell_watches();
        }
    }

    /// Handles a refused watch: asks again what the user may read, and renews the token unless it is new.
    /// Returns whether the token was renewed.
    pub(super) async fn doubt_login(&self) -> bool {
        if let Some(login) = &mut *self.0.login.borrow_mut() {
            login.readable = None;
        }
        let token = self.token();
        let deadline = Deadline::after(RENEW_MS);
        self.token_age() > TOKEN_YOUNG_MS && self.renew(token.as_deref(), deadline).await.is_ok()
    }

    /// The ranges of keys that this page may read, as far as it knows; at least one. A user who may read
    /// everything finds that out by trying.
    pub(super) async fn readable(&self) -> Vec<Keys> {
        let all = || vec![Keys::under(b"")];
        let known = {
            let login = self.0.login.borrow();
            login
                .as_ref()
                .map(|it| (it.name.clone(), it.readable.clone()))
        };
        match known {
            None => all(),
            Some((_, Some(keys))) => keys,
            Some((name, None)) => {
                let Ok(mut keys) = self.ask_readable(&name).await else {
                    return all();
                };
                if keys.is_empty() {
                    keys = all();
                }
                if let Some(login) = &mut *self.0.login.borrow_mut() {
                    login.readable = Some(keys.clone());
                }
                keys
            }
        }
    }

    /// Asks etcd for the user's roles and their permissions. Users may read their own.
    async fn ask_readable(&self, name: &str) -> Result<Vec<Keys>, ApiError> {
        let ask = async |path: &str, body: String| {
            let request = Request {
                path,
                body: &body,
                kind: RequestKind::Read,
                target: None,
            };
            self.call(&request, RIGHTS_MS).await
        };
        let user = format!(r#"{{"name":{}}}"#, json::quoted(name));
        let mut keys = Vec::new();
        for role in ask("/v3/auth/user/get", user).await?.list("roles") {
            let role = json::quoted(&role.as_text().unwrap_or_default());
            let role = ask("/v3/auth/role/get", format!(r#"{{"role":{role}}}"#)).await?;
            keys.extend(role.list("perm").iter().filter_map(readable));
        }
        keys.truncate(RANGES_MAX);
        Ok(keys)
    }
}

/// The range of keys of a read permission.
fn readable(permission: &Json) -> Option<Keys> {
    // READ is 0 and therefore omitted.
    if permission.text("permType") == "WRITE" {
        return None;
    }
    let (from, end) = (
        permission.bytes("key").ok()?,
        permission.bytes("range_end").ok()?,
    );
    Some(Keys {
        // There are no empty keys, so this permission covers all keys.
        from: if from.is_empty() {
            vec![0]
        } else {
            from.to_vec()
        },
        end: (!end.is_empty()).then(|| end.to_vec()),
    })
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn the_keys_of_a_permission_to_read() {
        let keys = |text| readable(&Json::parse(text).unwrap());
        assert_eq!(keys(r#"{"key":"YQ=="}"#), Some(Keys::one(b"a")));
        let both = r#"{"permType":"READWRITE","key":"YQ==","range_end":"Yg=="}"#;
        assert_eq!(keys(both), Some(Keys::under(b"a")));
        assert_eq!(keys(r#"{"permType":"WRITE","key":"YQ=="}"#), None);
        assert_eq!(keys(r#"{"range_end":"AA=="}"#), Some(Keys::under(b"")));
    }
}
