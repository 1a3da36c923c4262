enum ReportsFeature: Feature {
}
