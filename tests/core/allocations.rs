//! A list may claim to be extremely long. Decoders must not reserve memory for that.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::hint::black_box;

use tabraft::frame::{Kind, seal};
use tabraft::kv::Command;
use tabraft::wal::{Record, Snapshot};
use tabraft::wire::Envelope;

fn sealed(kind: Kind, payload: &[u8]) -> Vec<u8> {
    let Ok(bytes) = seal(kind, |header| Ok::<_, !>([&header, payload].concat()));
    bytes
}

thread_local! {
    static ALLOCATED: Cell<usize> = const { Cell::new(0) };
}

struct Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;

// SAFETY: Every call goes to the system's allocator unchanged.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        ALLOCATED.set(ALLOCATED.get().saturating_add(layout.size()));
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        unsafe { System.dealloc(pointer, layout) }
    }
}

/// How many bytes a call allocates, whether it frees them or not.
fn allocated_by<T>(call: impl FnOnce() -> T) -> usize {
    ALLOCATED.set(0);
    black_box(call());
    ALLOCATED.get()
}

#[test]
fn claimed_lengths_allocate_nothing() {
    assert_eq!(allocated_by(|| vec![1_u8; 1 << 20]), 1 << 20);
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..5_000 {
        // Small numbers are valid as most fields, so they lead a decoder to each of its lists.
        let most = rng.u8(1..8);
        let before: Vec<u8> = (0..rng.usize(0..40)).map(|_| rng.u8(0..=most)).collect();
        for claimed in [1 << 20, u64::MAX] {
            let length = postcard::to_vec(&claimed).expect("it is a number");
            let payload = [&before[..], &length, &[0; 8]].concat();
            let [envelope, record, snapshot] =
                [Kind::Envelope, Kind::Record, Kind::Snapshot].map(|kind| sealed(kind, &payload));
            let bytes = [
                allocated_by(|| Envelope::decode(&envelope)),
                allocated_by(|| Record::decode(&record)),
                allocated_by(|| Snapshot::decode(&snapshot)),
                allocated_by(|| Command::decode(&payload)),
            ];
            assert!(
                bytes.iter().all(|bytes| *bytes < 32 << 10),
                "{bytes:?} bytes for {payload:?}"
            );
        }
    }
}
