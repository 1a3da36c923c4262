package import RoostModel

extension UserStatus: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("emoji", emoji)
        json.field("text", text)
        json.field("until", until)
    }
}

extension QuietHours: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("zone", zone)
        json.objects("ranges", ranges) { json, range in
            json.field("days", range.days.map(\.rawValue))
            json.field("from", range.from)
            json.field("to", range.to)
        }
    }
}
