internal import ArgumentParser

struct DashboardCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dashboard", abstract: "Print a link that opens the dashboard.",
        discussion: "The link contains a token that allows everything, so keep it to yourself.")

    @OptionGroup var format: ReportFormat
    @OptionGroup var admin: AdminAccess

    func run() async throws {
        var failure: Failure?
        for endpoint in try admin.endpoints(from: \.dashboardEndpoints) {
            do {
                // The request needs a token, and so proves that the link works.
                _ = try await AdminClient.with([endpoint], tls: admin.config.tls()) { try await $0.get("/admin/links") }
                Console.makeOutputPrivate()
                return format.show(["url": endpoint.dashboardLink], [endpoint.dashboardLink])
            } catch let error as Failure {
                // A refusal says more than a node that is down.
                if failure == nil || failure?.exitCode == .unavailable { failure = error }
            }
        }
        throw failure ?? Failure("nodes: there are none", .configuration)
    }
}
