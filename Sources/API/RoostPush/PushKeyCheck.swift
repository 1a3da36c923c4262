internal import Foundation
internal import NIOCore
internal import NIOHPACK
internal import RoostAPI
package import RoostNode

/// Checks that the configured keys for Apple's (APNs) and Google's (FCM) push services can be read, and that those
/// services accept them. No device receives a push.
package struct PushKeyCheck: Sendable {
    package var finding: String
    /// What the operator should do about the finding. It is nil if all is well.
    package var remedy: String?
    package var isFailure = false

    package static func run(_ config: PushConfig) async -> [PushKeyCheck] {
        let now = Int(Date().timeIntervalSince1970)
        var checks: [PushKeyCheck] = []
        if let apns = config.apns { checks.append(await check(apns, now: now)) }
        if let fcm = config.fcm { checks.append(await check(fcm, now: now)) }
        return checks
    }

    /// Checks the key by pushing to a token that no device has, because APNs has no dry run.
    private static func check(_ config: PushConfig.APNs, now: Int) async -> PushKeyCheck {
        let client: APNsClient
        do { client = try APNsClient(config) } catch { return PushKeyCheck(unreadable: error) }
        var request = APNsClient.Request(
            token: String(repeating: "0", count: 64), isSandbox: false,
            headers: ["apns-push-type": "background", "apns-priority": "5", "apns-expiration": "0"],
            body: ByteBuffer(string: #"{"aps":{"content-available":1}}"#))
        do {
            var response = try await client.send(request, now: now)
            if response.isAboutEnvironment {
                request.isSandbox = true
                response = try await client.send(request, now: now)
            }
            let report = response.report(of: "APNs", registered: 0, now: now)
            guard response.isAboutToken || [.sent, .rejected].contains(report.outcome) else {
                return PushKeyCheck(report)
            }
            let remedy = request.isSandbox ? "Apps from TestFlight and the App Store need a key for production." : nil
            let finding = "APNs does not refuse the key \(config.keyID)" + (request.isSandbox ? " in the sandbox" : "")
            return PushKeyCheck(finding: finding, remedy: remedy)
        } catch {
            return PushKeyCheck(.failure(of: "APNs", "APNs: \(error)", advice: APNsResponse.checkAddress))
        }
    }

    private static func check(_ config: PushConfig.FCM, now: Int) async -> PushKeyCheck {
        let client: FCMClient
        do { client = try FCMClient(config, outbound: OutboundClient()) } catch {
            return PushKeyCheck(unreadable: error)
        }
        let body = ByteBuffer(string: #"{"validate_only":true,"message":{"topic":"roost-doctor"}}"#)
        let report = await client.send(body, now: now)
        guard report.outcome == .sent else { return PushKeyCheck(report) }
        return PushKeyCheck(finding: "FCM lets \(client.account.email) send in the project \(client.account.project)")
    }
}

extension PushKeyCheck {
    fileprivate init(unreadable error: any Error) {
        self.init(finding: "\(error)", remedy: "A node does not start like this.", isFailure: true)
    }

    fileprivate init(_ report: Push.Report) {
        self.init(
            finding: report.reason, remedy: report.suspicion?.advice ?? "The key was not checked. Try again later.",
            isFailure: report.suspicion?.isCertain == true)
    }
}
