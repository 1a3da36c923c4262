import Foundation
import NIOConcurrencyHelpers
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import Testing

@testable import RoostServerTesting

/// `about` and `bot` of a user, and the list of people.
@Suite(.timeLimit(.minutes(5))) struct PeopleAPITests {
    @Test func aboutIsTrimmedAndBounded() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.user("ada"), try await server.user("bob"))
            let connection: TestConnection = try await server.connect()
            func put(_ about: String) async throws -> TestResponse {
                try await connection.call("PUT", "/api/me", token: ada.token, body: #"{"about":\#(about)}"#)
            }
            func seen() async throws -> String? {
                try await connection.call("GET", "/api/users?username=ada", token: bob.token).object["about"] as? String
            }
            #expect(try await put(#"" في إجازة\n<b>🌴</b> ""#).status == 200)
            #expect(try await seen() == "في إجازة\n<b>🌴</b>")
            #expect(try await put(#""\u202eabc\u0000""#).status == 200)
            #expect(try await seen() == "abc")
            for long in [String(repeating: "a", count: 257), String(repeating: "👩‍👩‍👧", count: 60)] {
                #expect(try await put(#""\#(long)""#).text.contains("about must have at most 256 characters and 1024"))
            }
            #expect(try await put("7").code == "invalid_field")
            for nothing in ["null", #"" ""#] {
                #expect(try await put(#""\#(String(repeating: "語", count: 256))""#).status == 200)
                #expect(try await put(nothing).status == 200)
                #expect(try await seen() == nil)
            }
        }
    }

    @Test func onlyAKeyOrAnOperatorMarksABot() async throws {
        try await TestServer.run { server in
            let (ada, key) = (try await server.user("ada"), try await server.apiKey())
            let (client, admin) = (try await server.connect(), try await server.connectAdmin())
            func isBot() async throws -> Bool {
                try await client.call("GET", "/api/users?username=ada", token: ada.token).object["bot"] as? Bool == true
            }
            func claim(_ isBot: Bool) async throws -> Int {
                try await client.call("PUT", "/api/me", token: ada.token, body: #"{"bot":\#(isBot)}"#).status
            }
            #expect(try await claim(true) == 403)
            #expect(try await !isBot())
            #expect(
                try await client.call("PUT", "/api/server/users/ada", token: key, body: #"{"bot":true}"#).status == 200)
            #expect(try await [claim(false), claim(true)] == [403, 200])
            #expect(try await isBot())
            #expect(try await admin.call("PUT", "/admin/users/ada/bot", body: #"{"bot":false}"#).status == 200)
            #expect(try await !isBot())
            #expect(try await admin.call("PUT", "/admin/users/nobody/bot", body: #"{"bot":true}"#).status == 404)

            let body: String = #"{"username":"robo","password":"long enough","bot":true}"#
            #expect(try await admin.call("POST", "/admin/users", body: body).status == 200)
            #expect(try await admin.call("GET", "/admin/users?q=robo").array.map { $0["bot"] as? Bool } == [true])
        }
    }

    @Test func theListIsOffByDefault() async throws {
        try await TestServer.run { server in
            let (ada, connection) = (try await server.user("ada"), try await server.connect())
            let answer: TestResponse = try await connection.call("GET", "/api/people", token: ada.token)
            #expect(answer.status == 404 && answer.code == "people_off")
            #expect(try await connection.call("GET", "/api/auth").object["list_people"] as? Bool == false)
        }
    }

    @Test func aPartitionWithMoreThanItsShareIsAskedAgain() async throws {
        try await TestServer.run(node: FakeNode { $0.auth.listsPeople = true }) { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            let names: [String] = (100..<300).map { "person\($0)" }
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, request in
                    guard let read = request.read as? ListPeopleRead else { return nil }
                    #expect(read.limit < 100, "no partition is asked for a whole page")
                    // The second partition has every tenth person, and the first has all others.
                    let own: [String] = names.filter { Int(partition.value) == ($0.hasSuffix("0") ? 1 : 0) }
                    let people: [ListedPerson] = own.map {
                        ListedPerson(key: $0, person: Person(user: UserID(foldedUsername: $0), username: $0))
                    }
                    let rest: [ListedPerson] = people.filter { person in read.after.map { $0 < person.place } ?? true }
                    return read.answer(Array(rest.prefix(Int(read.limit))))
                }
            }
            let page = try await connection.call("GET", "/api/people?limit=100", token: ada.token).object
            let users = try #require(page["users"] as? [[String: Any]])
            #expect(users.compactMap { $0["username"] as? String } == Array(names.prefix(100)))
            #expect(page["next_cursor"] is String)
        }
    }

    @Test func pagesAreMergedFromAllPartitions() async throws {
        try await TestServer.run(node: FakeNode { $0.auth.listsPeople = true }) { server in
            let (ada, connection) = (try await server.user("ada"), try await server.connect())
            let shares: [[String]] = [["ann", "bob", "cem", "花子"], ["dora", "яна"]]
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, request in
                    guard let read = request.read as? ListPeopleRead else { return nil }
                    let names: [String] = shares.dropFirst(Int(partition.value)).first ?? []
                    let people: [ListedPerson] = names.map {
                        ListedPerson(key: $0, person: Person(user: UserID(foldedUsername: $0), username: $0))
                    }
                    let rest: [ListedPerson] = people.filter { person in read.after.map { $0 < person.place } ?? true }
                    return read.answer(Array(rest.prefix(Int(read.limit))))
                }
            }
            var (pages, cursor): ([[String?]], String?) = ([], "")
            while let next = cursor, pages.count < 5 {
                let page = try await connection.call("GET", "/api/people?limit=2&cursor=\(next)", token: ada.token)
                    .object
                pages.append(try #require(page["users"] as? [[String: Any]]).map { $0["username"] as? String })
                cursor = page["next_cursor"] as? String
            }
            #expect(pages == [["ann", "bob"], ["cem", "dora"], ["яна", "花子"]])
            for query in ["cursor=nonsense", "limit=0", "limit=101"] {
                #expect(try await connection.call("GET", "/api/people?\(query)", token: ada.token).status == 400)
            }
            #expect(try await connection.call("GET", "/api/people").status == 401)
        }
    }
}
