//! An imitation of etcd, for versions that can't be installed here and for states that a real cluster doesn't
//! stay in. Where these tests need it, the imitation replies as etcd's source code does:
//! `server/etcdserver/api/v3rpc` (permissions, learners, error codes) and the gateway's JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Result;
use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::{HeaderMap, Method, StatusCode, Uri, header};
use axum::response::Response;
use base64::prelude::{BASE64_STANDARD as BASE64, Engine};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// How long a member that can't reach the others holds a request before it fails: five seconds plus two
/// election timeouts.
const HOLD: Duration = Duration::from_secs(7);

/// Who may call a method while authentication is on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Readers {
    Everybody,
    Users,
    Root,
}

/// The differences between versions.
#[derive(Clone, Copy)]
pub struct Version {
    name: &'static str,
    status: Readers,
    members: Readers,
    /// The gRPC code of "rpc not supported for learner".
    learner: u64,
}

pub const V3_4_45: Version = Version {
    name: "3.4.45",
    status: Readers::Root,
    members: Readers::Everybody,
    learner: 14,
};
/// The last version that lets everybody read the status.
pub const V3_5_27: Version = Version {
    name: "3.5.27",
    status: Readers::Everybody,
    members: Readers::Everybody,
    learner: 14,
};
pub const V3_6_9: Version = Version {
    name: "3.6.9",
    status: Readers::Root,
    members: Readers::Root,
    learner: 9,
};
pub const V3_6_14: Version = Version {
    name: "3.6.14",
    status: Readers::Users,
    members: Readers::Users,
    learner: 9,
};

/// A member's connection to the others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    Connected,
    /// Disconnected, but hasn't noticed it yet. It still reports a leader.
    Holding,
    /// Disconnected for longer than an election timeout.
    Leaderless,
}

struct Member {
    name: String,
    url: String,
    /// The client URLs that it advertises.
    advertised: Vec<String>,
    version: Version,
    is_learner: bool,
    /// Whether the other members have removed it from the cluster.
    is_removed: bool,
    standing: Standing,
    /// The user of each token that it knows. A restart clears them.
    tokens: BTreeMap<String, String>,
    /// The paths that clients requested, each with the error code of the answer (0: success).
    asked: Vec<(String, u64)>,
    task: Option<JoinHandle<()>>,
}

struct User {
    password: String,
    /// The user may read and write all keys with this prefix. `None`: the user has the role root.
    prefix: Option<String>,
}

#[derive(Clone, Default)]
struct Pair {
    value: Vec<u8>,
    created: u64,
    modified: u64,
}

type Pairs = BTreeMap<Vec<u8>, Pair>;

struct World {
    members: Vec<Member>,
    leader: usize,
    term: u64,
    /// The key-value pairs at each revision, from 1.
    revisions: Vec<Arc<Pairs>>,
    /// Older revisions can't be read.
    compacted: usize,
    /// How many more reads of an old revision will find that it was compacted.
    compactions: usize,
    /// The largest allowed request, in bytes.
    request_max: usize,
    /// Larger answers take too long, in bytes.
    answer_max: usize,
    users: BTreeMap<String, User>,
    is_auth_on: bool,
    issued: u64,
}

/// The gRPC code and etcd's message.
type Refusal = (u64, String);

fn refusal(code: u64, said: &str) -> Refusal {
    (code, format!("etcdserver: {said}"))
}

/// A cluster of imitated members, which all have the same data.
#[derive(Clone)]
pub struct Imitation(Arc<Mutex<World>>);

impl Drop for World {
    fn drop(&mut self) {
        for member in &self.members {
            if let Some(task) = &member.task {
                task.abort();
            }
        }
    }
}

impl Imitation {
    /// Starts one member per version. The first one leads.
    pub async fn start(versions: &[Version]) -> Result<Self> {
        let me = Self(Arc::new(Mutex::new(World {
            members: vec![],
            leader: 0,
            term: 5,
            revisions: vec![Arc::default(), Arc::default()],
            compacted: 0,
            compactions: 0,
            request_max: 2 << 20,
            answer_max: usize::MAX,
            users: BTreeMap::new(),
            is_auth_on: false,
            issued: 0,
        })));
        for (at, version) in versions.iter().enumerate() {
            let listener = TcpListener::bind("127.0.0.1:0").await?;
            let url = format!("http://{}", listener.local_addr()?);
            me.world().members.push(Member {
                name: format!("n{at}"),
                advertised: vec![url.clone()],
                url,
                version: *version,
                is_learner: false,
                is_removed: false,
                standing: Standing::Connected,
                tokens: BTreeMap::new(),
                asked: vec![],
                task: None,
            });
            me.serve(at, listener);
        }
        Ok(me)
    }

    fn serve(&self, at: usize, listener: TcpListener) {
        let world = Arc::downgrade(&self.0);
        let answer = async move |State(()): State<()>,
                                 method: Method,
                                 uri: Uri,
                                 headers: HeaderMap,
                                 body: Bytes| {
            match world.upgrade() {
                Some(world) => {
                    Imitation(world)
                        .answer(at, method, uri, headers, body)
                        .await
                }
                None => Response::default(),
            }
        };
        let task = tokio::spawn(async move {
            let router = Router::new().fallback(answer);
            // This ends when the test drops the cluster.
            drop(axum::serve(listener, router).await);
        });
        self.world().members[at].task = Some(task);
    }

    fn world(&self) -> MutexGuard<'_, World> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn url(&self, at: usize) -> String {
        self.world().members[at].url.clone()
    }

    /// The URLs of all members, separated by commas.
    pub fn urls(&self) -> String {
        let world = self.world();
        let urls: Vec<_> = world.members.iter().map(|it| &it.url[..]).collect();
        urls.join(",")
    }

    /// Ends a member that no page has connected to yet.
    pub fn kill(&self, at: usize) {
        if let Some(task) = self.world().members[at].task.take() {
            task.abort();
        }
    }

    pub fn make_learner(&self, at: usize) {
        self.world().members[at].is_learner = true;
    }

    pub fn stand(&self, at: usize, standing: Standing) {
        let mut world = self.world();
        world.members[at].standing = standing;
        if standing == Standing::Leaderless && world.leader == at {
            let connected = |it: &Member| it.standing == Standing::Connected && !it.is_learner;
            world.leader = world.members.iter().position(connected).unwrap_or(at);
            world.term += 1;
        }
    }

    /// Removes a member from the cluster. If it is disconnected, it doesn't learn that.
    pub fn remove(&self, at: usize) {
        self.world().members[at].is_removed = true;
    }

    /// Sets the client URLs that a member advertises.
    pub fn advertise(&self, at: usize, urls: &[&str]) {
        self.world().members[at].advertised = urls.iter().map(|it| (*it).to_owned()).collect();
    }

    /// Turns authentication on. `others` are a name, a password, and the prefix of the keys that the user may
    /// use.
    pub fn enable_auth(&self, root_password: &str, others: &[(&str, &str, &str)]) {
        let mut world = self.world();
        let root = User {
            password: root_password.into(),
            prefix: None,
        };
        world.users.insert("root".into(), root);
        for (name, password, prefix) in others {
            let user = User {
                password: (*password).into(),
                prefix: Some((*prefix).into()),
            };
            world.users.insert((*name).into(), user);
        }
        world.is_auth_on = true;
    }

    /// Deletes a user with its tokens.
    pub fn revoke(&self, name: &str) {
        let mut world = self.world();
        world.users.remove(name);
        for member in &mut world.members {
            member.tokens.retain(|_, user| user != name);
        }
    }

    /// Makes a member forget all tokens, as a restart does.
    pub fn forget_tokens(&self, at: usize) {
        self.world().members[at].tokens.clear();
    }

    /// The next `times` reads of an old revision will find that it was compacted.
    pub fn compact(&self, times: usize) {
        self.world().compactions = times;
    }

    /// Loses all data, as if a new cluster with the same id had taken over the addresses.
    pub fn become_another(&self) {
        self.world().revisions.truncate(2);
    }

    pub fn limit_requests(&self, bytes: usize) {
        self.world().request_max = bytes;
    }

    /// Larger answers take too long, as through a slow network.
    pub fn slow_down(&self, answer_max: usize) {
        self.world().answer_max = answer_max;
    }

    /// Writes a key as another client would.
    pub fn put(&self, key: &str, value: &str) {
        let pair = (key.as_bytes().to_vec(), Some(value.as_bytes().to_vec()));
        self.world().write([pair]);
    }

    pub fn get(&self, key: &str) -> Option<String> {
        let world = self.world();
        let pair = world.pairs().get(key.as_bytes())?;
        Some(String::from_utf8_lossy(&pair.value).into_owned())
    }

    /// How many requests for a path a member received, and how many of them it refused.
    pub fn asked(&self, at: usize, path: &str) -> (usize, usize) {
        let world = self.world();
        let asked = world.members[at].asked.iter().filter(|it| it.0 == path);
        (
            asked.clone().count(),
            asked.filter(|(_, code)| *code != 0).count(),
        )
    }

    async fn answer(
        &self,
        at: usize,
        method: Method,
        uri: Uri,
        headers: HeaderMap,
        body: Bytes,
    ) -> Response {
        let path = uri.path();
        if method == Method::OPTIONS {
            return response(StatusCode::OK, &Value::Null);
        }
        if path == "/version" {
            let version = self.world().members[at].version.name;
            return response(StatusCode::OK, &json!({ "etcdserver": version }));
        }
        let asked: Value = serde_json::from_slice(&body).unwrap_or_default();
        // A learner refuses a request at once. It doesn't wait for the other members.
        let holds = {
            let world = self.world();
            let member = &world.members[at];
            let is_local = path == "/v3/maintenance/status"
                || path == "/v3/cluster/member/list"
                || asked["serializable"] == true;
            member.standing != Standing::Connected && !is_local && !member.is_learner
        };
        if holds {
            tokio::time::sleep(HOLD).await;
        }
        let token = headers.get(header::AUTHORIZATION);
        let token = token.and_then(|it| it.to_str().ok());
        let (answer, revision, is_slow) = {
            let mut world = self.world();
            let answer = match holds {
                true => Err(refusal(14, "request timed out")),
                false if path == "/v3/watch" => world.watch(at, &body, token),
                false => world.reply(at, path, &asked, body.len(), token),
            };
            let code = answer.as_ref().err().map_or(0, |(code, _)| *code);
            world.members[at].asked.push((path.to_owned(), code));
            let size = answer.as_ref().map_or(0, |it| it.to_string().len());
            (answer, world.revision(), size > world.answer_max)
        };
        if is_slow {
            tokio::time::sleep(10 * HOLD).await;
        }
        match answer {
            Ok(mut reply) => {
                let header = json!({
                    "cluster_id": "14841639068965178418",
                    "member_id": id(at),
                    "revision": revision.to_string(),
                    "raft_term": self.world().term.to_string(),
                });
                reply["header"] = header;
                if path == "/v3/watch" {
                    reply = json!({ "result": reply });
                }
                response(StatusCode::OK, &reply)
            }
            // Up to 3.5 there is also a field "error" with the same text as "message".
            Err((code, said)) => {
                let status = match code {
                    7 => StatusCode::FORBIDDEN,
                    8 => StatusCode::TOO_MANY_REQUESTS,
                    14 => StatusCode::SERVICE_UNAVAILABLE,
                    16 => StatusCode::UNAUTHORIZED,
                    _ => StatusCode::BAD_REQUEST,
                };
                response(status, &json!({ "code": code, "message": said }))
            }
        }
    }
}

/// A member's id in etcd's format.
fn id(at: usize) -> String {
    (10_276_657_743_932_975_437 + at as u64).to_string()
}

fn response(status: StatusCode, body: &Value) -> Response {
    Response::builder()
        .status(status)
        .header("access-control-allow-origin", "*")
        .header(
            "access-control-allow-headers",
            "accept, content-type, authorization",
        )
        .header("access-control-allow-methods", "POST, GET, OPTIONS")
        .header("content-type", "application/json")
        .body(Body::from(format!("{body}\n")))
        .unwrap_or_default()
}

impl World {
    fn pairs(&self) -> &Pairs {
        &self.revisions[self.revisions.len() - 1]
    }

    fn revision(&self) -> u64 {
        self.revisions.len() as u64 - 1
    }

    fn write(&mut self, pairs: impl IntoIterator<Item = (Vec<u8>, Option<Vec<u8>>)>) {
        let next = self.revisions.len() as u64;
        let mut all = self.pairs().clone();
        for (key, value) in pairs {
            match value {
                Some(value) => {
                    let created = all.get(&key).map_or(next, |it| it.created);
                    let pair = Pair {
                        value,
                        created,
                        modified: next,
                    };
                    all.insert(key, pair);
                }
                None => {
                    all.remove(&key);
                }
            }
        }
        self.revisions.push(Arc::new(all));
    }

    /// The user of a token. `None`: the request has no token, or authentication is off.
    fn who(&self, at: usize, token: Option<&str>) -> Result<Option<&str>, Refusal> {
        match token {
            Some(token) if self.is_auth_on => match self.members[at].tokens.get(token) {
                Some(name) => Ok(Some(name)),
                None => Err(refusal(16, "invalid auth token")),
            },
            _ => Ok(None),
        }
    }

    fn check(&self, at: usize, token: Option<&str>, who: Readers) -> Result<(), Refusal> {
        if !self.is_auth_on || who == Readers::Everybody {
            return Ok(());
        }
        match self.who(at, token)? {
            None => Err(refusal(3, "user name is empty")),
            Some("root") => Ok(()),
            Some(_) if who == Readers::Users => Ok(()),
            Some(_) => Err(refusal(7, "permission denied")),
        }
    }

    /// Checks whether the user may read or write a range of keys.
    fn check_keys(&self, at: usize, token: Option<&str>, asked: &Value) -> Result<(), Refusal> {
        if !self.is_auth_on {
            return Ok(());
        }
        self.check(at, token, Readers::Users)?;
        let name = self.who(at, token)?.unwrap_or_default();
        let Some(prefix) = self.users.get(name).and_then(|it| it.prefix.as_ref()) else {
            return Ok(());
        };
        let (from, end) = range(asked);
        let last = end.unwrap_or_else(|| from.clone());
        let within = |key: &[u8]| key.starts_with(prefix.as_bytes());
        match within(&from) && (within(&last) || last == next(prefix.as_bytes())) {
            true => Ok(()),
            false => Err(refusal(7, "permission denied")),
        }
    }

    fn reply(
        &mut self,
        at: usize,
        path: &str,
        asked: &Value,
        bytes: usize,
        token: Option<&str>,
    ) -> Result<Value, Refusal> {
        let version = self.members[at].version;
        let serves_learners = path == "/v3/maintenance/status" || asked["serializable"] == true;
        if self.members[at].is_learner && !serves_learners {
            return Err(refusal(version.learner, "rpc not supported for learner"));
        }
        if bytes > self.request_max {
            // This error comes from gRPC, before etcd gets the request.
            let max = self.request_max;
            let said = format!("grpc: received message larger than max ({bytes} vs. {max})");
            return Err((8, said));
        }
        match path {
            "/v3/maintenance/status" => {
                self.check(at, token, version.status)?;
                Ok(self.status(at))
            }
            "/v3/cluster/member/list" => {
                self.check(at, token, version.members)?;
                Ok(json!({ "members": self.list() }))
            }
            "/v3/auth/authenticate" => self.authenticate(asked),
            "/v3/auth/user/get" => {
                self.check(at, token, Readers::Users)?;
                Ok(json!({ "roles": [asked["name"]] }))
            }
            "/v3/auth/role/get" => {
                self.check(at, token, Readers::Users)?;
                let name = asked["role"].as_str().unwrap_or_default();
                let prefix = self.users.get(name).and_then(|it| it.prefix.clone());
                let (key, end) = match &prefix {
                    Some(prefix) => (prefix.as_bytes().to_vec(), next(prefix.as_bytes())),
                    None => (vec![], vec![0]),
                };
                let key = (BASE64.encode(&key), BASE64.encode(&end));
                Ok(
                    json!({ "perm": [{ "permType": "READWRITE", "key": key.0, "range_end": key.1 }] }),
                )
            }
            "/v3/kv/range" => {
                self.check_keys(at, token, asked)?;
                self.range(asked)
            }
            "/v3/kv/put" => {
                self.check_keys(at, token, asked)?;
                self.write([(of(asked, "key"), Some(of(asked, "value")))]);
                Ok(json!({}))
            }
            "/v3/kv/deleterange" => {
                self.check_keys(at, token, asked)?;
                let existed = self.pairs().contains_key(&of(asked, "key"));
                if existed {
                    self.write([(of(asked, "key"), None)]);
                }
                Ok(json!({ "deleted": u8::from(existed).to_string() }))
            }
            "/v3/kv/txn" => {
                for compare in asked["compare"].as_array().into_iter().flatten() {
                    self.check_keys(at, token, compare)?;
                }
                Ok(self.transact(asked))
            }
            _ => Err((12, "Not Found".into())),
        }
    }

    /// Ends watches at once, like a proxy that closes idle connections. A watch that isn't permitted gets the
    /// refusal in its answer, not as an error.
    fn watch(&self, at: usize, body: &[u8], token: Option<&str>) -> Result<Value, Refusal> {
        let member = &self.members[at];
        if member.is_learner {
            return Err(refusal(
                member.version.learner,
                "rpc not supported for learner",
            ));
        }
        for line in body.split(|it| *it == b'\n') {
            let asked: Value = serde_json::from_slice(line).unwrap_or_default();
            if let Err((_, why)) = self.check_keys(at, token, &asked["create_request"]) {
                return Ok(json!({
                    "watch_id": "-1", "created": true, "canceled": true, "cancel_reason": why,
                }));
            }
        }
        Ok(json!({ "created": true }))
    }

    fn status(&self, at: usize) -> Value {
        let member = &self.members[at];
        let index = (self.revision() + 10).to_string();
        let mut status = json!({
            "version": member.version.name, "dbSize": "20480", "raftIndex": index,
            "raftTerm": self.term.to_string(), "raftAppliedIndex": index,
        });
        match member.standing {
            // etcd's JSON omits zeros.
            Standing::Leaderless => status["errors"] = json!(["etcdserver: no leader"]),
            _ => status["leader"] = json!(id(self.leader)),
        }
        if member.is_learner {
            status["isLearner"] = json!(true);
        }
        status
    }

    fn list(&self) -> Vec<Value> {
        let members = self.members.iter().enumerate();
        let members = members.filter(|(_, it)| !it.is_removed).map(|(at, it)| {
            let mut member = json!({ "ID": id(at), "name": it.name, "clientURLs": it.advertised });
            if it.is_learner {
                member["isLearner"] = json!(true);
            }
            member
        });
        members.collect()
    }

    /// Issues a token. All connected members learn it.
    fn authenticate(&mut self, asked: &Value) -> Result<Value, Refusal> {
        if !self.is_auth_on {
            return Err(refusal(9, "authentication is not enabled"));
        }
        let name = asked["name"].as_str().unwrap_or_default();
        let user = self.users.get(name);
        if user.is_none_or(|it| asked["password"] != it.password[..]) {
            let said = "authentication failed, invalid user ID or password";
            return Err(refusal(3, said));
        }
        self.issued += 1;
        let token = format!("token.{}", self.issued);
        for member in &mut self.members {
            if member.standing == Standing::Connected {
                member.tokens.insert(token.clone(), name.to_owned());
            }
        }
        Ok(json!({ "token": token }))
    }

    fn range(&mut self, asked: &Value) -> Result<Value, Refusal> {
        let revision = number(&asked["revision"]);
        if revision != 0 && self.compactions > 0 {
            self.compactions -= 1;
            self.compacted = self.revisions.len() - 1;
            // Add a revision, as if another client had written in the meantime. Otherwise there would be
            // nothing to compact.
            self.write([]);
        }
        if revision != 0 && revision < self.compacted + 1 {
            let said = "mvcc: required revision has been compacted";
            return Err(refusal(11, said));
        }
        let pairs = match revision {
            0 => self.pairs(),
            old => &*self.revisions[old],
        };
        let (from, end) = range(asked);
        let found = pairs
            .range(from.clone()..)
            .take_while(|(key, _)| match &end {
                None => **key == from,
                Some(end) => end[..] == [0] || **key < *end,
            });
        let limit = match number(&asked["limit"]) {
            0 => usize::MAX,
            limit => limit,
        };
        let kvs = found.clone().take(limit).map(|(key, pair)| {
            json!({
                "key": BASE64.encode(key), "value": BASE64.encode(&pair.value),
                "create_revision": pair.created.to_string(),
                "mod_revision": pair.modified.to_string(),
            })
        });
        let kvs: Vec<_> = kvs.collect();
        Ok(json!({ "more": found.count() > kvs.len(), "kvs": kvs }))
    }

    fn transact(&mut self, asked: &Value) -> Value {
        let holds = |compare: &Value| {
            let pair = self.pairs().get(&of(compare, "key"));
            match compare["target"] == "VALUE" {
                true => pair.is_some_and(|it| it.value == of(compare, "value")),
                false => pair.is_none(),
            }
        };
        let compares = asked["compare"].as_array().into_iter().flatten();
        let succeeded = compares.into_iter().all(holds);
        let branch = if succeeded { "success" } else { "failure" };
        let puts = asked[branch].as_array().into_iter().flatten();
        let puts = puts.map(|it| &it["request_put"]);
        let puts: BTreeSet<_> = puts
            .map(|put| (of(put, "key"), Some(of(put, "value"))))
            .collect();
        if !puts.is_empty() {
            self.write(puts);
        }
        json!({ "succeeded": succeeded })
    }
}

/// Reads a 64-bit number, which Protocol Buffers' JSON format encodes as a string.
fn number(value: &Value) -> usize {
    let text = value.as_str().unwrap_or_default();
    text.parse().unwrap_or_default()
}

fn of(asked: &Value, name: &str) -> Vec<u8> {
    let text = asked[name].as_str().unwrap_or_default();
    BASE64.decode(text).expect("the page sends base64")
}

fn range(asked: &Value) -> (Vec<u8>, Option<Vec<u8>>) {
    let end = asked["range_end"].as_str().map(|_| of(asked, "range_end"));
    (of(asked, "key"), end)
}

/// The end of the range of keys with this prefix, which must be ASCII.
fn next(prefix: &[u8]) -> Vec<u8> {
    let mut end = prefix.to_vec();
    if let Some(last) = end.last_mut() {
        *last += 1;
    }
    end
}
