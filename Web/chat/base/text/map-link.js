const MAP = 'https://www.openstreetmap.org/?mlat='

/**
 * Returns a link to a map with a marker. Five decimals are exact to about a metre.
 * @param {{ latitude: number, longitude: number }} position
 */
export function mapLink({ latitude, longitude }) {
  const [north, east] = [latitude.toFixed(5), longitude.toFixed(5)]
  return `${MAP}${north}&mlon=${east}#map=17/${north}/${east}`
}

/**
 * Such a link gets no preview, because fetching one would tell the map's server where the user is.
 * @param {string} url
 */
export const isMapLink = url => url.startsWith(MAP)
