/// A window of a browser, and what a person does and sees there.
struct Page: Sendable {
    struct Size: Sendable {
        var width: Int
        var height: Int
        static let desktop = Size(width: 1280, height: 800)
        static let phone = Size(width: 390, height: 844)
    }

    /// As WebDriver names it.
    static let enter = "\u{E007}"

    /// Every script can call it. It also looks into the chat's shadow root.
    private static let finder = """
        const all = selector => [document, document.querySelector('roost-chat')?.shadowRoot]
            .flatMap(root => [...root?.querySelectorAll(selector) ?? []]);
        """

    let browser: Browser
    let window: String

    // MARK: Doing

    func open(_ url: String) async throws { try await command("POST", "/url", #"{"url":\#(JSON.quoted(url))}"#) }

    func reload() async throws { try await command("POST", "/refresh", "{}") }

    func click(_ selector: String, _ text: String = "") async throws {
        let element = try await see(selector, text)
        try await command("POST", "/element/\(element)/click", "{}")
    }

    func type(_ text: String, into selector: String) async throws {
        let element = try await see(selector)
        try await command("POST", "/element/\(element)/value", #"{"text":\#(JSON.quoted(text))}"#)
    }

    // MARK: Seeing

    /// Waits for an element that is visible and has this text in it.
    @discardableResult
    func see(_ selector: String, _ text: String = "") async throws -> String {
        // Looked for in the page: asking for it again and again would slow down what is waited for.
        let script = """
            const [selector, text, done] = arguments
            const fits = element => element.checkVisibility() && element.innerText.includes(text)
            const look = () => {
                const found = all(selector).find(fits)
                found ? done(found) : setTimeout(look, 50)
            }
            look()
            """
        do {
            let found = try await run(script, selector, text, mode: "async")
            // The key is the standard's.
            return try found["element-6066-11e4-a52e-4f735466cecf"].string.orThrow("no element: \(found)")
        } catch {
            let describe = "return [location.href, ...all('body, :host > *').map(part => part.innerText)].join('\\n')"
            let shown =
                [(try? await evaluate(describe).string) ?? "nothing"] + ((try? await browser.complaints()) ?? [])
            throw HarnessError(
                "no \(selector) with \"\(text)\": \(error)\nThe page shows:\n\(shown.joined(separator: "\n"))")
        }
    }

    /// What the function body `script` returns; a promise is waited for.
    func evaluate(_ script: String, _ arguments: String...) async throws -> JSON {
        try await run(script, arguments, mode: "sync")
    }

    /// Nothing is wider than the screen.
    func fits() async throws -> Bool {
        try await evaluate("return document.documentElement.scrollWidth <= innerWidth").bool == true
    }

    private func run(_ script: String, _ arguments: String..., mode: String) async throws -> JSON {
        try await run(script, arguments, mode: mode)
    }

    private func run(_ script: String, _ arguments: [String], mode: String) async throws -> JSON {
        let list = arguments.map(JSON.quoted).joined(separator: ",")
        return try await command(
            "POST", "/execute/\(mode)", #"{"script":\#(JSON.quoted(Self.finder + script)),"args":[\#(list)]}"#)
    }

    /// Each window gets its commands only while it is the current one.
    @discardableResult
    private func command(_ method: String, _ path: String, _ body: String) async throws -> JSON {
        try await browser.command("POST", "/window", #"{"handle":\#(JSON.quoted(window))}"#)
        return try await browser.command(method, path, body)
    }
}

extension Browser {
    /// Returns when the page has loaded. It behaves as if somebody looked at it, whatever other windows there are.
    func open(_ url: String, size: Page.Size = .desktop) async throws -> Page {
        let made = try await command("POST", "/window/new", #"{"type":"window"}"#)
        let page = Page(browser: self, window: try made["handle"].string.orThrow("no window: \(made)"))
        try await command("POST", "/window", #"{"handle":\#(JSON.quoted(page.window))}"#)
        let isPhone = size.width < 600
        let metrics =
            #"{"width":\#(size.width),"height":\#(size.height),"deviceScaleFactor":1,"mobile":\#(isPhone)}"#
        for (name, settings) in [
            ("setFocusEmulationEnabled", #"{"enabled":true}"#),
            ("setTouchEmulationEnabled", #"{"enabled":\#(isPhone)}"#),
            ("setDeviceMetricsOverride", metrics),
        ] {
            try await command("POST", "/goog/cdp/execute", #"{"cmd":"Emulation.\#(name)","params":\#(settings)}"#)
        }
        try await page.open(url)
        return page
    }
}
