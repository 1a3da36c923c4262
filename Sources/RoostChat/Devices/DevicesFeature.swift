enum DevicesFeature: Feature {
}
