//! Finds the address at which the devices of a room can reach this machine.

use std::net::{IpAddr, Ipv4Addr, UdpSocket};

use anyhow::{Context, Result};

/// How the names of interfaces begin that lead to containers, virtual machines and VPNs.
const VIRTUAL: [&str; 16] = [
    "docker",
    "br-",
    "bridge",
    "veth",
    "virbr",
    "vmnet",
    "vmware",
    "virtualbox",
    "vbox",
    "tun",
    "utun",
    "wg",
    "tailscale",
    "openvpn",
    "zerotier",
    "zt",
];
/// No machine has this address (RFC 5737), so only the default route leads there.
const ELSEWHERE: (Ipv4Addr, u16) = (Ipv4Addr::new(192, 0, 2, 1), 9);

struct Interface {
    name: String,
    address: Ipv4Addr,
    is_up: bool,
    /// Whether it has no neighbours, like most VPNs.
    is_tunnel: bool,
}

/// This machine's IPv4 addresses, the likeliest first.
pub fn own() -> Result<Vec<String>> {
    let all = if_addrs::get_if_addrs().context("can't list the network interfaces")?;
    let interface = |it: if_addrs::Interface| match &it.addr {
        if_addrs::IfAddr::V4(v4) => Some(Interface {
            address: v4.ip,
            is_up: it.is_oper_up(),
            is_tunnel: it.is_p2p() || v4.prefixlen == 32,
            name: it.name.to_ascii_lowercase(),
        }),
        if_addrs::IfAddr::V6(_) => None,
    };
    let all = all.into_iter().filter_map(interface).collect();
    Ok(ranked(all, of_default_route()))
}

/// Connecting a UDP socket sends nothing. The system only chooses a route.
fn of_default_route() -> Option<IpAddr> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
    socket.connect(ELSEWHERE).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

/// A VPN may have the default route, and a hotspot without internet has none.
fn ranked(mut all: Vec<Interface>, default: Option<IpAddr>) -> Vec<String> {
    all.retain(|it| it.is_up && !it.address.is_loopback());
    all.sort_by_key(|it| {
        let is_virtual = VIRTUAL.iter().any(|name| it.name.starts_with(name));
        // Windows's Hyper-V can move the machine's real address to a virtual switch.
        let is_default = default == Some(it.address.into());
        let is_switch = is_default && it.name.starts_with("vethernet");
        (
            it.address.is_link_local(),
            it.is_tunnel || is_virtual && !is_switch,
            !is_default,
            !it.address.is_private(),
        )
    });
    all.iter().map(|it| it.address.to_string()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_network_of_the_room_comes_first() {
        // Each laptop's interfaces. The last one is right.
        for laptop in [
            &[
                ("ethernet 2", "192.168.56.1", ""),
                ("wi-fi", "10.1.2.3", "default"),
            ][..],
            &[("eth0", "192.168.0.2", "down"), ("wlan0", "10.42.0.1", "")],
            &[
                ("ppp0", "10.8.0.2", "default tunnel"),
                ("en0", "172.20.10.2", ""),
            ],
            &[
                ("tailscale0", "100.64.0.2", "default"),
                ("wlan0", "192.168.1.2", ""),
            ],
            &[("docker0", "172.17.0.1", ""), ("en0", "198.51.100.7", "")],
            &[
                ("ethernet", "169.254.3.4", ""),
                ("lo", "127.0.0.1", ""),
                ("wi-fi", "198.51.100.7", ""),
            ],
            &[
                ("ethernet 2", "192.168.56.1", ""),
                ("vethernet (external)", "10.1.2.3", "default"),
            ],
        ] {
            let interface = |(name, address, flags): &(&str, &str, &str)| Interface {
                name: (*name).to_owned(),
                address: address.parse().expect("an address"),
                is_up: !flags.contains("down"),
                is_tunnel: flags.contains("tunnel"),
            };
            let default = laptop.iter().find(|it| it.2.contains("default"));
            let default = default.and_then(|it| it.1.parse().ok());
            let found = ranked(laptop.iter().map(interface).collect(), default);
            assert_eq!(found[0], laptop[laptop.len() - 1].1, "{laptop:?}");
        }
    }
}
