import Foundation
import PackagePlugin

/// Runs `Web/build` in every build of the module `WebFiles`.
@main struct BuildWebFiles: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        // SwiftPM reuses its plan, so a list of inputs would lack new files, and a prebuild command would be skipped.
        // Instead, the only input is a file that the script touches, which makes the next build run the script again.
        let trigger = context.pluginWorkDirectoryURL.appending(path: "trigger")
        let output = context.pluginWorkDirectoryURL.appending(path: "BuiltFiles.swift")
        try Data().write(to: trigger)
        return [
            .buildCommand(
                displayName: "Building the web pages",
                executable: context.package.directoryURL.appending(path: "Web/build"),
                arguments: [output.path, "--touch", trigger.path], inputFiles: [trigger], outputFiles: [output])
        ]
    }
}
