//! What writes to a cluster for a while, and checks or measures the result.
//!
//! - [`measure`]: repeats a [`fault`] under writes, and says what it costs; [`set_up`]: the form that describes that
//! - [`load`]: the operations of a load generator, and its results
//! - [`ledger`]: the list of acknowledged writes, which is kept outside the cluster
//! - [`repeat`]: the steps of a link that repeats an experiment
//! - [`difference`]: what a copy to or from etcd must write

pub mod difference;
pub mod fault;
pub mod ledger;
pub mod load;
pub mod measure;
pub mod repeat;
pub mod set_up;
pub mod write_rate;
