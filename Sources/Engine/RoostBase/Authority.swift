/// Returns `host:port` as it is written in a URL, with brackets around an IPv6 address.
package func authority(host: String, port: some BinaryInteger) -> String {
    host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
}
