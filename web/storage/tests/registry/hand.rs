//! Writes records as another tab or another build would leave them, and reads what is on the disks.

use indexed_db_futures::database::Database;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionMode;
use storage::disk::{self, Durability};
use storage::idb;
use storage::registry::{self, ClusterRecord};
use tabraft::wal::{Tables, WriteBatch, bootstrap};
use tabraft::wire::Membership;

pub const IDENTITY: u64 = 0xfedc_ba98_7654_3210;

pub fn fresh(test: &str) -> String {
    let mut number = [0; 8];
    getrandom::getrandom(&mut number).expect("no random numbers");
    format!("{test}-{:016x}", u64::from_le_bytes(number))
}

pub async fn create(cluster: &str, nodes: u64) -> ClusterRecord {
    registry::open_or_create(cluster, nodes, false, Durability::Strict)
        .await
        .expect("no cluster")
}

pub async fn tables(cluster: &str, node: u64) -> Tables {
    disk::read_tables(cluster, node).await.expect("can't read")
}

pub fn first_tables(identity: u64, node: u64, members: &[u64]) -> Tables {
    let mut tables = Tables::default();
    tables.write(&bootstrap(identity, node, Membership::of_voters(members)));
    tables
}

/// Writes a cluster's record as an earlier tab may have left it.
pub async fn leave(cluster: &str, record: &str) {
    let db = Database::open(registry::database_name(cluster))
        .with_version(1_u32)
        .with_on_upgrade_needed(|_, db| {
            db.create_object_store("meta").build()?;
            Ok(())
        })
        .await
        .expect("can't open the database");
    let transaction = db
        .transaction("meta")
        .with_mode(TransactionMode::Readwrite)
        .build()
        .expect("no transaction");
    let meta = transaction.object_store("meta").expect("no store");
    let record = js_sys::JSON::parse(record).expect("bad JSON");
    meta.put(record)
        .with_key("cluster")
        .without_key_type()
        .primitive()
        .expect("can't put")
        .await
        .expect("can't put");
    drop(meta);
    transaction.commit().await.expect("can't commit");
    db.close();
}

pub fn half_made() -> String {
    format!(
        r#"{{"version": 2, "identity": "{IDENTITY:016x}", "members": [1, 2, 3], "joining": [], "removed": [],
             "stopped": [], "removals": [], "nextId": 4, "restoring": false, "complete": false}}"#
    )
}

pub async fn record(cluster: &str) -> ClusterRecord {
    let found = registry::find(cluster).await.expect("can't read it");
    found.expect("no record")
}

/// Writes to a node's disk as a host does.
pub async fn write(cluster: &str, node: u64, batch: &WriteBatch) {
    let opened = disk::open(cluster, node, Durability::Strict).await;
    let disk = opened.expect("can't open the disk").disk;
    disk.write(batch).await.expect("can't write");
}

pub fn tables_of(batch: &WriteBatch) -> Tables {
    let mut tables = Tables::default();
    tables.write(batch);
    tables
}

pub async fn exists(cluster: &str, node: u64) -> bool {
    let name = disk::database_name(cluster, node);
    idb::exists(&name).await.expect("can't list the databases")
}
