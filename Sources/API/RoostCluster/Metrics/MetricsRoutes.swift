internal import Foundation
internal import NIOCore
internal import RoostAPI
internal import RoostCertificates
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// `/metrics`: what the node counts, and what its process costs.
struct MetricsRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/metrics", .observer) { request in
            // Taking the worst lag resets it, which would let any local user hide it from the operator's monitoring.
            let lag = request.hasCredential ? services.monitor.take() : services.monitor.recent()
            let families = await families(lag: lag)
            return .bytes(
                ByteBuffer(string: PrometheusText.write(families)), type: "text/plain; version=0.0.4; charset=utf-8")
        }
    }

    /// For the dashboard, which polls once a second.
    func recent() async -> JSONText {
        let families = await families(lag: services.monitor.recent())
        return JSONText { $0.metrics(families) }
    }

    private func families(lag: (last: Double, worst: Double)) async -> [MetricsView.Family] {
        await node.metrics().families + process(lag) + installation() + expiries()
    }

    private func expiries() -> [MetricsView.Family] {
        let samples = (services.certificates?.inUse ?? []).map {
            MetricsView.Sample(labels: [("kind", $0.kind)], value: $0.leaf.expires.timeIntervalSince1970.rounded(.down))
        }
        let help = "When a certificate expires, in UNIX seconds."
        return samples.isEmpty ? [] : [.gauge("roost_certificate_expiry_timestamp_seconds", help, samples)]
    }

    private func installation() -> [MetricsView.Family] {
        let build = MetricsView.Sample(labels: [("version", Release.version)], value: 1)
        let backup = DataRoutes(services: services).lastBackup?.timeIntervalSince1970.rounded(.down) ?? 0
        var families: [MetricsView.Family] = [
            .gauge("roost_build_info", "1, with the version as a label.", [build]),
            .gauge("roost_partitions", "Partitions of the cluster.", Double(node.configuration.partitions)),
            .gauge("roost_last_backup_timestamp_seconds", "When a backup through this node last ended, or 0.", backup),
        ]
        if let own = node.configuration.node(node.nodeID), let disk = DiskSpace(at: own.dataDirectory) {
            families += [
                .gauge("roost_disk_free_bytes", "Free space on the data directory's disk.", disk.freeBytes),
                .gauge("roost_disk_size_bytes", "Size of the data directory's disk.", disk.totalBytes),
            ]
        }
        return families
    }

    private func process(_ lag: (last: Double, worst: Double)) -> [MetricsView.Family] {
        let usage = ProcessUsage.read()
        return [
            MetricsView.Family(
                name: "process_cpu_seconds_total", help: "User and system CPU time.", kind: .counter,
                samples: [MetricsView.Sample(value: usage.cpuSeconds)]),
            .gauge("process_resident_memory_bytes", "Resident memory.", usage.residentBytes),
            .gauge("process_open_fds", "Open file descriptors.", usage.openFiles),
            .gauge("process_max_fds", "Limit of open file descriptors.", Double(sysconf(Int32(_SC_OPEN_MAX)))),
            .gauge("roost_core_loop_lag_seconds", "Lateness of the core event loop, last sample.", lag.last),
            .gauge(
                "roost_core_loop_lag_worst_seconds",
                "Worst lateness of the core event loop since the last scrape with a token, or else in 5 seconds.",
                lag.worst),
            .counter(
                "roost_output_lines_dropped_total", "Lines of the log and of standard output that no reader took.",
                Outlet.errors.droppedLines + Outlet.output.droppedLines),
        ]
    }
}

/// Prometheus' text format, version 0.0.4.
enum PrometheusText {
    static func write(_ families: [MetricsView.Family]) -> String {
        var text = ""
        for family in families {
            text += "# HELP \(family.name) \(escape(family.help, quotes: false))\n"
            text += "# TYPE \(family.name) \(family.kind.rawValue)\n"
            for sample in family.samples {
                text += family.name + sample.suffix
                if !sample.labels.isEmpty {
                    let labels = sample.labels.map { "\($0.0)=\"\(escape($0.1, quotes: true))\"" }
                    text += "{" + labels.joined(separator: ",") + "}"
                }
                text += " \(number(sample.value))\n"
            }
        }
        return text
    }

    static func number(_ value: Double) -> String {
        if value.isNaN { return "NaN" }
        if value.isInfinite { return value > 0 ? "+Inf" : "-Inf" }
        if let whole = Int64(exactly: value) { return String(whole) }
        return String(value)
    }

    private static func escape(_ text: String, quotes: Bool) -> String {
        let escaped = text.replacing("\\", with: "\\\\").replacing("\n", with: "\\n")
        return quotes ? escaped.replacing("\"", with: "\\\"") : escaped
    }
}

extension JSONText {
    /// Writes the node-wide metrics: unlabelled samples and histograms.
    mutating func metrics(_ families: [MetricsView.Family]) {
        object { json in
            for family in families {
                if family.kind == .histogram {
                    json.key(family.name)
                    json.histogram(family.samples)
                } else if let sample = family.samples.first, sample.labels.isEmpty {
                    json.key(family.name)
                    json.number(sample.value)
                }
            }
        }
    }

    private mutating func histogram(_ samples: [MetricsView.Sample]) {
        object { json in
            json.array("buckets", samples.filter { $0.suffix == "_bucket" }) { json, bucket in
                let bound = bucket.labels.first.flatMap { Double($0.1) } ?? .infinity
                json.array([bound, bucket.value]) { $0.number($1) }
            }
            for sample in samples where sample.suffix != "_bucket" {
                json.key(String(sample.suffix.dropFirst()))
                json.number(sample.value)
            }
        }
    }

    /// Writes null for infinity and NaN.
    private mutating func number(_ number: Double) {
        if number.isFinite { raw(PrometheusText.number(number)) } else { raw("null") }
    }
}
