internal import ArgumentParser
internal import Dispatch
internal import Foundation
internal import RoostClient
internal import Subprocess

/// What another program has printed, and whether it has succeeded.
struct ProgramResult: Sendable {
    /// The most bytes that a program may write to standard output, and to standard error.
    private static let maxBytes: Int = 4_194_304

    let isSuccess: Bool
    let text: String
    let errorLines: [Substring]

    /// Runs the program, and waits until it exits. A program that cannot be started, or prints too much, has failed.
    static func of(_ program: String, _ arguments: [String]) async -> ProgramResult {
        do {
            let result = try await Subprocess.run(
                .init(program: program, arguments), output: .string(limit: maxBytes), error: .string(limit: maxBytes))
            return ProgramResult(
                isSuccess: result.terminationStatus.isSuccess,
                text: result.standardOutput.trimmingCharacters(in: .whitespacesAndNewlines),
                errorLines: result.standardError.split(separator: "\n"))
        } catch {
            return ProgramResult(isSuccess: false, text: "", errorLines: ["\(program) can't be run: \(error)"])
        }
    }
}

/// The state of a unit of systemd.
struct UnitState: Equatable {
    var isInstalled: Bool = false
    var isEnabled: Bool = false
    var isActive: Bool = false
    var hasFailed: Bool = false
    var isReloading: Bool = false
    var processID: Int?
    /// When the unit has last started, reloaded or stopped.
    var changedAt: Date?
}

enum Systemd {
    static func state(of unit: String) async -> UnitState {
        let properties = "--property=LoadState,UnitFileState,ActiveState,MainPID,StateChangeTimestampMonotonic"
        let lines = await ProgramResult.of("systemctl", ["show", properties, unit]).text.split(separator: "\n")
        let changedMicroseconds = lines.compactMap { Double($0.trimmingPrefix("StateChangeTimestampMonotonic=")) }.first
        let bootTime = Date() - Double(DispatchTime.now().uptimeNanoseconds) / 1e9
        return UnitState(
            isInstalled: lines.contains("LoadState=loaded"), isEnabled: lines.contains("UnitFileState=enabled"),
            isActive: lines.contains("ActiveState=active"), hasFailed: lines.contains("ActiveState=failed"),
            isReloading: lines.contains("ActiveState=reloading"),
            processID: lines.compactMap { Int($0.trimmingPrefix("MainPID=")) }.first { $0 != 0 },
            changedAt: changedMicroseconds.map { bootTime + $0 / 1e6 })
    }

    /// Runs a `systemctl` command such as `restart`, which may have options, for the unit.
    /// - Parameter timeoutSeconds: how long to wait for the command. With 0, there is no limit.
    static func run(_ command: String, _ unit: String, timeoutSeconds: Int = 0) async throws {
        let words = command.split(separator: " ").map(String.init)
        let result = await ProgramResult.of(
            "timeout", ["--foreground", "\(timeoutSeconds)", "systemctl"] + words + [unit])
        guard !result.isSuccess else { return }
        let reason = result.errorLines.first.map { " (\($0))" } ?? ""
        throw Failure("systemctl \(command) \(unit) has failed\(reason): see journalctl -u \(unit)", .unavailable)
    }
}

enum Caddy {
    static let program: String = "/usr/bin/caddy"
    static let directory: String = "/etc/caddy"

    /// Whether the installed Caddy logs the request of a response that is cut short, as versions after 2.6 do. Only a
    /// global option prevents that.
    static var needsLogFilter: Bool {
        get async {
            let version = await ProgramResult.of(program, ["version"])
            return version.isSuccess && !version.text.trimmingPrefix("v").hasPrefix("2.6.")
        }
    }

    /// Whether the Caddyfile, or a file that it imports, turns off the endpoint through which Caddy reloads.
    static var isAdminOff: Bool {
        get async {
            let adapted = await ProgramResult.of(program, ["adapt", "--config", SetupPaths.caddyfile])
            let config = try? JSONDecoder().decode(JSONValue.self, from: Data(adapted.text.utf8))
            return config?["admin"]?["disabled"] == .bool(true)
        }
    }

    /// Returns why Caddy would not accept this text as its Caddyfile, or nil if it would.
    static func objection(to text: String) async -> String? {
        // A file that uses environment variables cannot be checked here, because only Caddy's service has them. If the
        // service refuses the file later, the change is undone.
        guard !text.contains("{$") else { return nil }
        let files = FileManager.default
        let trial = files.temporaryDirectory.path + "/roost-setup-\(UUID())"
        defer { try? files.removeItem(atPath: trial) }
        do {
            try files.createDirectory(
                atPath: trial, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
            // Caddy resolves `import` relative to the Caddyfile, so the trial directory needs links to the files beside
            // the real one.
            for name in (try? files.contentsOfDirectory(atPath: directory)) ?? [] where name != "Caddyfile" {
                try files.createSymbolicLink(atPath: "\(trial)/\(name)", withDestinationPath: "\(directory)/\(name)")
            }
            try Data(text.utf8).write(to: URL(fileURLWithPath: trial + "/Caddyfile"))
        } catch {
            return "it cannot be tried in \(trial): \(error.localizedDescription)"
        }
        let result = await ProgramResult.of(program, ["adapt", "--config", trial + "/Caddyfile"])
        return result.isSuccess ? nil : String(result.errorLines.last ?? "").replacing(trial, with: directory)
    }
}
