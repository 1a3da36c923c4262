internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Node {
    func retentionFamilies() -> [MetricsView.Family] {
        let counters = context.counters
        return [
            .counter(
                "roost_retention_floors_raised_total", "Times that the floor of a conversation here was raised.",
                counters.floorsRaised.value),
            .counter(
                "roost_retention_messages_removed_total", "Messages here whose content was removed.",
                counters.messagesRemoved.value),
            .counter(
                "roost_retention_ids_forgotten_total", "Removed messages here whose ids are no longer known.",
                counters.idsForgotten.value),
            .counter(
                "roost_storage_given_back_bytes_total", "Bytes of the database given back to the file system.",
                context.storage.store.bytesGivenBack),
            .gauge("roost_storage_size_bytes", "Size of the database at the last scrub step.", Double(disk.bytes)),
        ]
    }
}
