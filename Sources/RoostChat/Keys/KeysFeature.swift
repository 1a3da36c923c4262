enum KeysFeature: Feature {
}
