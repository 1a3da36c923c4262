internal import RoostNode
internal import RoostVoiceCalls

extension Finding {
    /// Tests the STUN and TURN servers that voice calls use, for `roost doctor`. The list is empty if no servers are
    /// configured.
    static func ice(_ calls: VoiceCallConfig) async -> [Finding] {
        await IceCheck.run(calls).map { Finding($0.finding).fail(if: $0.remedy != nil, $0.remedy ?? "") }
    }
}
