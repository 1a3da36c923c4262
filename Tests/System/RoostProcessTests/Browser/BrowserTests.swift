import RoostModel
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    /// What browsers make of a real cluster.
    @Suite("In a browser", .needs(.chromium), .cluster())
    struct BrowserTests {
        private func url(_ node: Int) throws -> String {
            "http://127.0.0.1:\(try ProcessCluster.shared.nodes[node].clientPort)/"
        }

        /// Creates an account in a page of this node.
        private func join(
            _ name: String, in browser: Browser, at node: Int, size: Page.Size = .desktop
        ) async throws -> Page {
            let page = try await browser.open(try url(node), size: size)
            try await page.click("sign-in button", "Create an account")
            try await page.type(name, into: "[name=username]")
            try await page.type("a long enough password" + Page.enter, into: "[name=password]")
            try await page.see("#sidebar", "Chats")
            return page
        }

        @Test("Two people at two nodes chat, and go on when a node is killed", .timeLimit(.minutes(8)))
        func chat() async throws {
            let cluster = try ProcessCluster.shared
            try await Browser.run { browser in
                let alice = try await join("alice", in: browser, at: 0)
                let bob = try await join("bob", in: browser, at: 1)
                try await alice.type("bob", into: "#search")
                try await alice.click(".result", "bob")
                try await alice.type("hello bob" + Page.enter, into: "textarea")
                try await bob.click("roost-conversation", "hello bob")
                try await alice.see(".mine [data-state=read]")
                #expect(try await browser.complaints() == [])

                // Bob's page is kept on his device by now.
                let isKept =
                    "return caches.match(document.querySelector('[href$=\"messenger.js\"]').href).then(Boolean)"
                try await eventually("the page is kept") { try await bob.evaluate(isKept).bool == true }
                try await cluster.kill(1)
                try await alice.type("still there?" + Page.enter, into: "textarea")
                try await bob.see("roost-message", "still there?")
                try await bob.type("of course" + Page.enter, into: "textarea")
                try await alice.see("roost-message", "of course")

                // Where it came from is down, and it opens all the same.
                try await bob.reload()
                try await alice.type("even now?" + Page.enter, into: "textarea")
                try await bob.see("roost-message", "even now?")
                try cluster.start(1)
                try await cluster.ready([1])
            }
        }

        @Test("Somebody who is signed out from elsewhere is asked to sign in", .timeLimit(.minutes(8)))
        func signedOut() async throws {
            try await Browser.run { browser in
                let page = try await join("dora", in: browser, at: 0)
                let logout = "/admin/users/\(UserID(foldedUsername: "dora"))/logout"
                #expect(try await ProcessCluster.shared.admin(0, logout, post: "{}").status == 200)
                // The page reloads, which aborts a script that is running in it.
                let isAsked = "return document.querySelector('sign-in').checkVisibility()"
                try await eventually("the form is shown") { (try? await page.evaluate(isAsked))?.bool == true }
                try await page.type("dora", into: "[name=username]")
                try await page.type("a long enough password" + Page.enter, into: "[name=password]")
                try await page.see("#sidebar", "Chats")
            }
        }

        @Test("On a phone the list and the chat take turns", .timeLimit(.minutes(8)))
        func phone() async throws {
            try await Browser.run { browser in
                let page = try await join("carol", in: browser, at: 2, size: .phone)
                #expect(try await page.fits())
                try await page.type("carol", into: "#search")
                try await page.click(".result", "Notes to yourself")
                try await page.type("milk, bread", into: "textarea")
                try await page.click(".send")
                try await page.see(".mine [data-state=sent]")
                let isVisible = "return all(arguments[0])[0].checkVisibility()"
                #expect(try await page.evaluate(isVisible, "#sidebar").bool == false)
                #expect(try await page.fits())
                try await page.click(".back")
                try await page.see("roost-conversation", "milk, bread")
                #expect(try await page.evaluate(isVisible, "roost-view").bool == false)
                #expect(try await browser.complaints() == [])
            }
        }

        @Test("The dashboard shows that a node is killed, and that it is back", .timeLimit(.minutes(8)))
        func dashboard() async throws {
            let cluster = try ProcessCluster.shared
            try await Browser.run { browser in
                let page = try await browser.open(cluster.local.adminEndpoint(0).dashboardLink)
                try await page.see("main h1", "All is well")
                try await cluster.kill(2)
                try await page.see("main h1", "\(cluster.nodes[2].id) is down")
                try cluster.start(2)
                try await cluster.ready([2])
                try await page.see("main h1", "All is well")
                #expect(try await page.fits())
                #expect(try await browser.complaints() == [])
            }
        }

        /// The library's own tests have no browser: here is what its protocol looks like in one.
        @Test("A page of one node talks with another, and is told why not", .timeLimit(.minutes(8)))
        func otherNodes() async throws {
            let cluster = try ProcessCluster.shared
            let alice = try await cluster.account("alice-browser", at: 0)
            let bob = try await cluster.account("bob-browser", at: 0)
            let other = try url(1)
            try await Browser.run { browser in
                // Any document will do: what counts is where it comes from.
                let page = try await browser.open(try url(0) + "api/nothing")
                let fetch = """
                    return fetch(arguments[0] + 'api/settings', { headers: { Authorization: 'Bearer ' + arguments[1] } })
                        .then(async answer => [answer.status, (await answer.json()).code ?? 'ok'])
                    """
                #expect(try await page.evaluate(fetch, other, alice.token) == .array([.number(200), .string("ok")]))
                #expect(try await page.evaluate(fetch, other, "x") == .array([.number(401), .string("unauthorized")]))

                let connect = """
                    return new Promise(done => {
                        const socket = new WebSocket(arguments[0].replace('http', 'ws') + 'api/ws/' + arguments[1]
                            + '?device_id=page', ['roost.v1', arguments[2]])
                        const frames = []
                        socket.onmessage = ({ data }) => {
                            const frame = JSON.parse(data)
                            frames.push(frame.op + ' ' + (frame.code ?? frame.nodes?.length ?? ''))
                            if (frame.op == 'welcome') socket.send('{"op":"ping"}')
                            if (frame.op == 'pong') socket.close(1000)
                        }
                        socket.onclose = ({ code, wasClean }) => done(frames.join(', ') + ': ' + code + ' ' + wasClean)
                    })
                    """
                let session = try await page.evaluate(connect, other, alice.id, alice.token).string ?? ""
                #expect(session.hasPrefix("welcome 3") && session.hasSuffix("pong : 1000 true"), "\(session)")
                #expect(
                    try await page.evaluate(connect, other, alice.id, "a.b.c").string
                        == "error unauthorized: 4401 true")
                #expect(
                    try await page.evaluate(connect, other, alice.id, bob.token).string
                        == "error forbidden: 4403 true")
            }
        }
    }
}
