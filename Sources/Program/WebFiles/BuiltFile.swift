/// A file that nodes serve to browsers. During each build, `Web/build` adds the files to this module as
/// `BuiltFile.all`, and their version as `BuiltFile.version`.
package struct BuiltFile: Sendable {
    /// The path of the file's source: from the repository's root, or absolute for the file of a Debian package. The
    /// bundled web chat is in the folder `versioned`.
    package let path: StaticString
    /// The contents, gzipped and then encoded in base64.
    package let contents: StaticString
}
