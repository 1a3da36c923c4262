package import RoostCore
package import RoostModel

/// Who takes a call, and who may end it. The log puts all requests in one order, so the first answer wins.
extension VoiceCall {
    /// What a device does with a call. The raw values are stored on disk.
    package enum Action: UInt8, Sendable, CaseIterable, WireTag {
        case answer = 1
        case decline = 2
        case declineAsBusy = 3
        case hangUp = 4
        /// The device hangs up a call that has never connected.
        case fail = 5
    }

    /// The call after the action, or nil if the action changes nothing.
    package func after(
        _ action: Action, by party: Party, answerID: MessageID? = nil, at time: Int64, planted: PlantedFaults = []
    ) -> VoiceCall? {
        let isCalled = party.user == callee && !isHidden
        switch (state, action) {
        case (.ringing, .answer) where isCalled,
            (.active, .answer) where isCalled && planted.contains(.lastAnswerWins):
            var taken: VoiceCall = self
            taken.answer = Answer(on: party.device, id: answerID, at: time)
            return taken
        case (.ringing, .decline) where isCalled, (.ringing, .hangUp) where isCalled: return ended(.declined, at: time)
        case (.ringing, .declineAsBusy) where isCalled: return ended(.busy, at: time)
        case (.ringing, .hangUp) where party == caller: return ended(.missed, at: time)
        case (.active, .hangUp) where parties.contains(party): return ended(.answered, at: time)
        case (.active, .fail) where parties.contains(party): return ended(.missed, at: time)
        case (.ringing, .fail): return after(.hangUp, by: party, at: time)
        default: return nil
        }
    }

    func ended(_ outcome: CallSummary.Outcome, at time: Int64) -> VoiceCall {
        var call: VoiceCall = self
        call.end = End(outcome, at: time)
        return call
    }

    /// Whether a client knows the call by this id. One who called back while it rang knows only the id of its own start.
    func goesBy(_ id: MessageID) -> Bool { key.id == id || answer?.id == id }
}

extension PlantedFaults {
    /// A second answer takes the call from the first.
    package static let lastAnswerWins: Self = Self(bit: 127)
}
