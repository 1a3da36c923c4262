/// Samples for `/metrics`: name, help, type and values with labels.
package struct MetricsView: Sendable {
    package enum Kind: String, Sendable { case counter, gauge, histogram }
    package struct Sample: Sendable {
        /// Appended to the family's name: "", "_bucket", "_sum", "_count".
        package var suffix: String
        package var labels: [(String, String)]
        package var value: Double
        package init(suffix: String = "", labels: [(String, String)] = [], value: Double) {
            (self.suffix, self.labels, self.value) = (suffix, labels, value)
        }
    }
    package struct Family: Sendable {
        package var name: String
        package var help: String
        package var kind: Kind
        package var samples: [Sample]
        package init(name: String, help: String, kind: Kind, samples: [Sample]) {
            (self.name, self.help, self.kind, self.samples) = (name, help, kind, samples)
        }
    }
    package var families: [Family]
}

extension MetricsView.Family {
    package static func counter(_ name: String, _ help: String, _ value: UInt64) -> Self {
        Self(name: name, help: help, kind: .counter, samples: [.init(value: Double(value))])
    }

    package static func gauge(_ name: String, _ help: String, _ value: Double) -> Self {
        gauge(name, help, [.init(value: value)])
    }

    package static func gauge(_ name: String, _ help: String, _ samples: [MetricsView.Sample]) -> Self {
        Self(name: name, help: help, kind: .gauge, samples: samples)
    }
}
