/// A product whose exports `roost import --from` reads.
package enum ImportedProduct: String, CaseIterable, Sendable {
    case whatsapp, telegram, slack

    /// The 24 bits with which the ids of this product's chats begin.
    fileprivate var mark: UInt64 { UUID128.derived(rawValue).high >> 40 }
}

extension UUID128 {
    /// Derives the id of something that is imported from a text, which must be the same in every export.
    package static func derived(_ text: String) -> UUID128 {
        .version5(namespace: UUID128(high: 0x3f0c_9d52_71ab_4e68, low: 0x9b14_c6e0_27d8_a5f3), name: text.utf8)
    }
}

extension ConversationID {
    /// Derives the id of an imported group from a key. Groups must not have a UUID of version 5, so this one is of
    /// version 8. It begins with the product's mark.
    package init(importedFrom product: ImportedProduct, key: String) {
        let hash = UUID128.derived("\(product) chat \(key)")
        self.init(UUID128(high: product.mark << 40 | hash.high & 0xff_ffff_0fff | 0x8000, low: hash.low))
    }

    /// The product whose imported groups have ids like this one, if any. Users cannot choose such an id, because whoever
    /// created the group before the import would get its history.
    package var importedProduct: ImportedProduct? {
        guard uuid.high >> 12 & 0xf == 8 else { return nil }
        return ImportedProduct.allCases.first { $0.mark == uuid.high >> 40 }
    }
}
