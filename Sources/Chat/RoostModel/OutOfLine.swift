/// Keeps a large optional that is usually nil on the heap, so that its owner is small and cheap to copy.
@propertyWrapper
public struct OutOfLine<Value: Sendable & Equatable>: Sendable, Equatable {
    @usableFromInline
    enum Storage: Sendable, Equatable {
        case absent
        indirect case present(Value)
    }

    @usableFromInline var storage: Storage

    @inlinable
    public init(wrappedValue: Value?) { storage = wrappedValue.map { .present($0) } ?? .absent }

    @inlinable public var wrappedValue: Value? {
        get { if case .present(let value) = storage { value } else { nil } }
        set { self = Self(wrappedValue: newValue) }
    }
}
