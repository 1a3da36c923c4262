import Foundation
import NIOConcurrencyHelpers
import RoostChat
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct ProfileAPITests {
    @Test func whatIsLeftOutStays() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            func put(_ body: String) async throws -> TestResponse {
                try await connection.call("PUT", "/api/me", token: ada.token, body: body)
            }
            let id = ada.id.description
            #expect(
                try await connection.call("GET", "/api/me", token: ada.token).text
                    == #"{"user_id":"\#(id)","username":"ada","name":null,"avatar":null,"revision":0,"meta":null,"role":"user","hide_receipts":false,"quiet":false,"quiet_until":null,"quiet_hours":null,"notify":"all","has_password":false,"max_file_bytes":104857600}"#
            )
            // The meta field byte for byte.
            #expect(
                try await put(#"{"name":"Ada L.","meta":{"n" : 1.50}}"#).text
                    == #"{"user_id":"\#(id)","username":"ada","name":"Ada L.","avatar":null,"revision":1,"meta":{"n" : 1.50},"role":"user","hide_receipts":false,"quiet":false,"quiet_until":null,"quiet_hours":null,"notify":"all","has_password":false,"max_file_bytes":104857600}"#
            )
            #expect(try await put(#"{"avatar":"a.png"}"#).object["name"] as? String == "Ada L.")
            #expect(try await put(#"{"name":null}"#).object["avatar"] as? String == "a.png")
            #expect(try await put(#"{"hide_receipts":true}"#).object["hide_receipts"] as? Bool == true)
            #expect(try await put(#"{"name":null}"#).object["hide_receipts"] as? Bool == true)
            #expect(try await put(#"{"name":"a\u202eb"}"#).object["name"] as? String == "ab")
            #expect(try await put(#"{"name":"\u202e"}"#).code == "invalid_field")
            #expect(try await put(#"{"name":7}"#).code == "invalid_field")
        }
    }

    @Test func othersSeeNameAndAvatar() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            _ = try await connection.call("PUT", "/api/me", token: ada.token, body: #"{"name":"Ada","avatar":"a.png"}"#)
            let person = #"{"user_id":"\#(ada.id)","username":"ada","name":"Ada","avatar":"a.png","revision":1}"#
            for query in ["username=ADA", "ids=ada", "ids=\(ada.id)", "q=ad"] {
                let found = try await connection.call("GET", "/api/users?\(query)", token: bob.token)
                #expect(found.text == (query.hasPrefix("username") ? person : "[\(person)]"), "\(query)")
            }
            // Names are as good as ids.
            let made = try await connection.call(
                "POST", "/api/conversations", token: bob.token, body: #"{"type":"direct","user_ids":["ada"]}"#)
            #expect(made.text.contains(#""avatar":"a.png","revision":1,"role":"member""#), "\(made.text)")
        }
    }

    @Test func whoIsNotForEverybodyIsNotFound() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let eve = try await server.user("eve")
            let connection = try await server.connect()
            func find(_ text: String) async throws -> TestResponse {
                try await connection.call("GET", "/api/users?q=\(text)", token: eve.token)
            }
            #expect(try await find("ad").text != "[]")
            #expect(try await find("a").status == 400)
            server.node.state.withLockedValue { $0.accounts[ada.id]?.blocked = [eve.id] }
            #expect(try await find("ad").text == "[]")
            server.node.state.withLockedValue {
                $0.accounts[ada.id]?.blocked = []
                $0.accounts[ada.id]?.reachability = .contacts
            }
            #expect(try await find("ad").text == "[]")
        }
    }
}

@Suite(.timeLimit(.minutes(5))) struct PasswordAPITests {
    @Test func aNewPasswordEndsAllTokens() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            func post(_ path: String, _ password: String) async throws -> TestResponse {
                let body = #"{"username":"ada","password":"\#(password)"}"#
                return try await connection.call("POST", "/api/\(path)", body: body)
            }
            _ = try await post("register", "first")
            let token = try #require(try await post("login", "first").object["access_token"] as? String)
            func change(_ old: String, _ new: String) async throws -> TestResponse {
                let body = #"{"old":"\#(old)","new":"\#(new)"}"#
                return try await connection.call("PUT", "/api/me/password", token: token, body: body)
            }
            #expect(try await change("wrong", "second").status == 403)
            #expect(try await change("first", "").code == "invalid_field")
            let changed = try await change("first", "second")
            let fresh = try #require(changed.object["access_token"] as? String, "\(changed.text)")
            #expect(try await connection.call("GET", "/api/me", token: token).status == 401)
            #expect(try await connection.call("GET", "/api/me", token: fresh).status == 200)
            #expect(try await post("login", "first").status == 401)
            #expect(try await post("login", "second").status == 200)
        }
    }

    @Test func aTokenIsRenewedAsItWas() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            _ = try await connection.call("POST", "/api/register", body: #"{"username":"ada","password":"first"}"#)
            let body = #"{"username":"ada","password":"first","device_id":"phone"}"#
            let login = try await connection.call("POST", "/api/login", body: body)
            let token = try #require(login.object["access_token"] as? String)
            let renewed = try await connection.call("POST", "/api/token", token: token)
            let fresh = try #require(renewed.object["access_token"] as? String, "\(renewed.text)")
            #expect(fresh != token)
            let caller = try await server.tokens.verify(fresh)
            #expect(caller.device?.text == "phone" && caller.role == .user)
            #expect(try await connection.call("POST", "/api/token").status == 401)
        }
    }

    @Test func aTokenJustRevokedAtAnotherNodeBuysNothingThatLasts() async throws {
        try await TestServer.run { server throws in
            let ada = try await server.user("ada", role: .admin).id
            let hash = try await server.passwords.hash("first", for: .init(ClientAddress(nil), ada))
            try await server.node.apply(ChangeAccountCommand(ada, .passwordHash(hash)))
            let token = try await server.token(of: ada)
            #expect(try await server.me(token).status == 200)
            try await server.node.apply(RevokeTokensCommand(user: ada, .all))
            for (method, path, body) in [
                ("POST", "/api/token", "{}"),
                ("POST", "/api/register", #"{"username":"eve","password":"long enough","role":"admin"}"#),
                ("PUT", "/api/me/password", #"{"old":"first","new":"long enough"}"#), ("DELETE", "/api/me", "{}"),
            ] {
                #expect(try await server.once(method, path, token, body).status == 401, "\(path)")
            }
        }
    }

    @Test func anAccountIsDeletedByItsPassword() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            let body = #"{"username":"ada","password":"first"}"#
            _ = try await connection.call("POST", "/api/register", body: body)
            let login = try await connection.call("POST", "/api/login", body: body)
            let token = try #require(login.object["access_token"] as? String)
            func delete(_ password: String) async throws -> Int {
                let body = #"{"password":"\#(password)"}"#
                return try await connection.call("DELETE", "/api/me", token: token, body: body).status
            }
            #expect(try await delete("wrong") == 403)
            #expect(try await delete("first") == 200)
            #expect(try await connection.call("GET", "/api/me", token: token).status == 401)
            #expect(try await connection.call("POST", "/api/login", body: body).status == 401)
            #expect(try await connection.call("POST", "/api/register", body: body).status == 409)
        }
    }
}

@Suite(.timeLimit(.minutes(5))) struct BlockAPITests {
    @Test func whoIsBlockedIsListedAndRefused() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let eve = try await server.user("eve")
            let connection = try await server.connect()
            func block(_ method: String, _ user: String) async throws -> Int {
                try await connection.call(method, "/api/blocks/\(user)", token: ada.token).status
            }
            #expect(try await block("PUT", "eve") == 200)
            #expect(try await block("PUT", "nobody") == 404)
            #expect(try await block("PUT", "ada") == 400)
            let list = try await connection.call("GET", "/api/blocks", token: ada.token)
            #expect(list.text == #"[{"user_id":"\#(eve.id)","username":"eve","name":null,"avatar":null,"revision":0}]"#)
            let body = #"{"type":"group","user_ids":["ada"]}"#
            let refused = try await connection.call("POST", "/api/conversations", token: eve.token, body: body)
            #expect(refused.status == 403 && refused.code == "not_allowed")
            #expect(try await block("DELETE", eve.id.description) == 200)
            #expect(try await connection.call("POST", "/api/conversations", token: eve.token, body: body).status == 200)
        }
    }

    @Test func contactsMayAddWhomStrangersMayNot() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            func create() async throws -> Int {
                try await connection.call(
                    "POST", "/api/conversations", token: bob.token, body: #"{"type":"group","user_ids":["ada"]}"#
                ).status
            }
            func set(_ who: String) async throws -> TestResponse {
                try await connection.call(
                    "PUT", "/api/settings", token: ada.token, body: #"{"reachable_by":"\#(who)"}"#)
            }
            #expect(try await set("contacts").text == #"{"hide_last_seen":false,"reachable_by":"contacts"}"#)
            #expect(try await create() == 403)
            server.node.state.withLockedValue { $0.contacts[ada.id] = [bob.id] }
            #expect(try await create() == 200)
            #expect(try await set("nobody").status == 200)
            #expect(try await set("friends").status == 400)
            #expect(try await create() == 403)
        }
    }
}
