//! Creating a cluster, and completing one that another tab has begun to create.

use futures_util::future::{join, join3};
use storage::disk::{self, Durability};
use storage::idb;
use storage::registry::{self, RegistryError};
use tabraft::wal::bootstrap;
use tabraft::wire::Membership;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::hand::{IDENTITY, create, first_tables, fresh, half_made, leave, tables};

#[wasm_bindgen_test]
async fn tabs_that_come_at_once_create_one_cluster() {
    let cluster = fresh("at-once");
    let (one, two, three) = join3(
        create(&cluster, 3),
        create(&cluster, 3),
        create(&cluster, 5),
    )
    .await;
    assert!(one == two && two == three, "{one:?} {two:?} {three:?}");
    assert_eq!(one.members, [1, 2, 3]);
    assert!(one.complete);
    for node in 1..=3 {
        let wanted = first_tables(one.identity, node, &[1, 2, 3]);
        assert!(tables(&cluster, node).await == wanted, "node {node}");
    }
    assert_eq!(registry::find(&cluster).await, Ok(Some(one)));
    let other = create(&fresh("at-once"), 3).await;
    assert_ne!(other.identity, two.identity);
}

#[wasm_bindgen_test]
async fn looking_for_a_cluster_does_not_create_it() {
    let cluster = fresh("absent");
    assert_eq!(registry::find(&cluster).await, Ok(None));
    let exists = idb::exists(&registry::database_name(&cluster)).await;
    assert_eq!(exists, Ok(false));
}

/// No matter how far the first tab came, its cluster is completed with the same identity.
#[wasm_bindgen_test]
async fn a_half_made_cluster_is_completed() {
    for bootstrapped in 0..=3 {
        let cluster = fresh("half");
        leave(&cluster, &half_made()).await;
        for node in 1..=bootstrapped {
            let opened = disk::open(&cluster, node, Durability::Strict).await;
            let batch = bootstrap(IDENTITY, node, Membership::of_voters([1, 2, 3]));
            let disk = opened.expect("can't open the disk").disk;
            disk.write(&batch).await.expect("can't write");
        }
        let found = registry::find(&cluster).await.expect("can't read it");
        assert!(found.is_some_and(|record| !record.complete));

        // The requested size applies only to a cluster that doesn't exist yet.
        let (one, two) = join(create(&cluster, 1), create(&cluster, 5)).await;
        assert_eq!(one, two);
        assert_eq!((one.identity, one.complete), (IDENTITY, true));
        for node in 1..=3 {
            let wanted = first_tables(IDENTITY, node, &[1, 2, 3]);
            assert!(tables(&cluster, node).await == wanted, "node {node}");
        }
    }
}

#[wasm_bindgen_test]
async fn a_member_that_has_forgotten_its_vote_is_not_begun_again() {
    let cluster = fresh("forgotten");
    let record = create(&cluster, 3).await;
    disk::destroy(&cluster, 2).await.expect("can't delete it");
    assert_eq!(create(&cluster, 3).await, record);
    assert!(tables(&cluster, 2).await.is_empty());
}

#[wasm_bindgen_test]
async fn a_lost_record_is_made_again_from_the_nodes() {
    let cluster = fresh("lost-record");
    let record = create(&cluster, 2).await;
    let delete = async || {
        let deleted = idb::delete(&registry::database_name(&cluster)).await;
        deleted.expect("can't delete the record");
    };
    delete().await;
    // The requested size doesn't matter, because the cluster exists.
    assert_eq!(create(&cluster, 5).await, record);

    // With nodes of two clusters, nobody can know which one is meant.
    delete().await;
    let other = disk::open(&cluster, 3, Durability::Strict).await;
    let other = other.expect("can't open the disk").disk;
    let batch = bootstrap(IDENTITY, 3, Membership::of_voters([3]));
    other.write(&batch).await.expect("can't write");
    let error = registry::open_or_create(&cluster, 2, false, Durability::Strict).await;
    assert_eq!(error, Err(RegistryError::Foreign { node: 3 }));
    assert!(!tables(&cluster, 1).await.is_empty());
}

#[wasm_bindgen_test]
async fn a_record_of_a_newer_build_is_left_alone() {
    let cluster = fresh("newer");
    leave(
        &cluster,
        &half_made().replace("\"version\": 2", "\"version\": 99"),
    )
    .await;
    let error = registry::open_or_create(&cluster, 3, false, Durability::Strict).await;
    assert!(
        matches!(error, Err(RegistryError::Unreadable(_))),
        "{error:?}"
    );
    assert!(tables(&cluster, 1).await.is_empty());
}

#[wasm_bindgen_test]
async fn only_the_first_of_two_tabs_replaces_the_nodes() {
    let cluster = fresh("replaced");
    let old = create(&cluster, 2).await.identity;
    let new = registry::replace_all(&cluster, old, 2, None).await.unwrap();
    assert_eq!(
        registry::replace_all(&cluster, old, 2, None).await,
        Err(RegistryError::Replaced)
    );
    assert_eq!(
        registry::start_over(&cluster, old, 2).await,
        Err(RegistryError::Replaced)
    );
    assert!(tables(&cluster, 3).await == first_tables(new.identity, 3, &[3, 4]));
    assert_eq!(registry::find(&cluster).await, Ok(Some(new)));
}
