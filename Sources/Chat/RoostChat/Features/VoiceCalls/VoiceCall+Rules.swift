package import RoostCore
package import RoostModel

/// The rules for who may accept or end a voice call. The log puts all actions in one order, so the first device that
/// accepts gets the call.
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

    /// Returns the call after the action, or nil if the action changes nothing.
    package func after(
        _ action: Action, by party: Party, answerID: MessageID? = nil, at time: Int64, planted: PlantedFaults = []
    ) -> VoiceCall? {
        let isCalled = party.user == callee && !isHidden
        switch (state, action) {
        case (.ringing, .answer) where isCalled,
            (.active, .answer) where isCalled && planted.contains(.lastAnswerWins):
            var accepted = self
            accepted.answer = Answer(on: party.device, id: answerID, at: time)
            return accepted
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
        var call = self
        call.end = End(outcome, at: time)
        return call
    }

    /// Returns whether a client knows the call by this id. A callee can accept a ringing call by calling back, and then
    /// knows only the id of the call that they tried to start.
    func goesBy(_ id: MessageID) -> Bool { key.id == id || answer?.id == id }
}

extension PlantedFaults {
    /// A deliberate bug for simulations: a second device that accepts takes the call away from the first.
    package static let lastAnswerWins: Self = Self(bit: 127)
}
