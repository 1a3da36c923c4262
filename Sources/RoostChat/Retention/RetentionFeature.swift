enum RetentionFeature: Feature {
}
