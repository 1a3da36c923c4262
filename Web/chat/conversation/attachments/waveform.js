export const BARS = 40
const HEIGHT = 24

/**
 * The loudest of each of `count` stretches of equal length.
 * @param {number[]} levels @param {number} count
 */
export const peaks = (levels, count) => Array.from({ length: count }, (_, index) => {
  const [from, to] = [index, index + 1].map(edge => Math.floor(edge * levels.length / count))
  return Math.max(0, ...levels.slice(from, Math.max(from + 1, to)))
})

/**
 * A picture of how loud a recording is over time.
 * @param {number[]} levels @param {number} quietest A lower peak than this does not get the full height.
 */
export function waveform(levels, quietest = 1) {
  const bars = peaks(levels, BARS)
  const scale = HEIGHT / 2 / Math.max(quietest, ...bars)
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
  svg.setAttribute('viewBox', `0 ${-HEIGHT / 2} ${BARS} ${HEIGHT}`)
  svg.setAttribute('preserveAspectRatio', 'none')
  svg.setAttribute('aria-hidden', 'true')
  svg.appendChild(document.createElementNS(svg.namespaceURI, 'path'))
    .setAttribute('d', bars.map((level, x) => `M${x + 0.5} ${-level * scale}V${level * scale + 0.1}`).join(''))
  return svg
}
