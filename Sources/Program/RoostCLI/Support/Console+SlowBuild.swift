internal import RoostSystem

extension Console {
    /// Prints a warning if this program was built without optimisation.
    package static func warnIfBuildIsSlow() {
        if !Release.isOptimised { error("\(Release.slowBuildWarning). \(Release.slowBuildRemedy)") }
    }
}
