enum CursorsFeature: Feature {
}
