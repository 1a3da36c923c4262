import Foundation

@testable import RoostCLI
@testable import RoostLab

/// Chromium without a screen and with a profile of its own, driven by WebDriver (https://www.w3.org/TR/webdriver2).
///
///     try await Browser.run { browser in
///         let page = try await browser.open("http://127.0.0.1:\(port)/")
///         try await page.type("alice", into: "[name=username]")
///         try await page.click("button", "Sign in")
///         try await page.see("#sidebar", "Chats")
///     }
///
/// Pages of different nodes share nothing, like those of two people. One command runs at a time.
final class Browser: Sendable {
    /// For whatever a page waits for.
    private static let patience = Patience.times(.seconds(30))

    private let port: Int
    private let session: String

    private init(port: Int, session: String) {
        self.port = port
        self.session = session
    }

    /// A browser for as long as `body` runs.
    static func run(_ body: (Browser) async throws -> Void) async throws {
        let log = NSTemporaryDirectory() + "roost-browser-\(newID())"
        defer { for suffix in [".out", ".err"] { try? FileManager.default.removeItem(atPath: log + suffix) } }
        let driver = try ChildProcess("/usr/bin/chromedriver", ["--port=0"], log: log)
        defer { driver.kill(SIGTERM) }
        var port: Int?
        try await eventually("chromedriver listens") {
            port = driver.output.firstMatch(of: /started successfully on port (\d+)/).flatMap { Int($0.1) }
            return port != nil
        }
        let browser = try await start(at: try port.orThrow("no port"))
        do {
            try await body(browser)
        } catch {
            _ = try? await browser.command("DELETE", "")
            throw error
        }
        try await browser.command("DELETE", "")
    }

    private static func start(at port: Int) async throws -> Browser {
        // Tests may run as root, where Chromium has no sandbox. Through a pipe it ends together with chromedriver.
        let options = #"{"args":["--headless=new","--no-sandbox","--remote-debugging-pipe"]}"#
        let wanted =
            #"{"browserName":"chrome","goog:chromeOptions":\#(options),"goog:loggingPrefs":{"browser":"ALL"},"#
            + #""timeouts":{"script":\#(patience.components.seconds * 1000)}}"#
        let made = try await call(port, "POST", "/session", #"{"capabilities":{"alwaysMatch":\#(wanted)}}"#)
        return Browser(port: port, session: try made["sessionId"].string.orThrow("no session: \(made)"))
    }

    private static func call(_ port: Int, _ method: String, _ path: String, _ body: String?) async throws -> JSON {
        // A browser that starts beside a build takes its time.
        let limit = Int(patience.components.seconds) + 60
        let answer = try await HTTP.call(port: port, method, path, body: body, timeout: limit)
        let value = answer.json["value"]
        guard answer.status == 200 else {
            throw HarnessError("\(method) \(path): \(value["error"].string ?? "?"): \(value["message"].string ?? "?")")
        }
        return value
    }

    @discardableResult
    func command(_ method: String, _ path: String, _ body: String? = nil) async throws -> JSON {
        try await Self.call(port, method, "/session/\(session)\(path)", body)
    }

    /// Errors on the consoles since the last time, broken rules of the pages' security policies among them.
    func complaints() async throws -> [String] {
        try await command("POST", "/se/log", #"{"type":"browser"}"#).array
            .filter { $0["level"].string == "SEVERE" }.compactMap { $0["message"].string }
    }
}
