import { roost } from '../roost.js'

/** Scanners need so many empty modules around a code. */
const MARGIN = 4

/** @param {string} text @param {string} label */
export async function qrCode(text, label) {
  const rows = await roost.qrCode(text)
  const size = rows.length
  let squares = ''
  for (let y = 0; y < size; y++) {
    for (let x = 0; x < size; x++) if (rows[y][x]) squares += `M${x} ${y}h1v1h-1z`
  }
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
  svg.setAttribute('viewBox', `${-MARGIN} ${-MARGIN} ${size + 2 * MARGIN} ${size + 2 * MARGIN}`)
  svg.setAttribute('role', 'img')
  svg.setAttribute('aria-label', label)
  svg.appendChild(document.createElementNS(svg.namespaceURI, 'path')).setAttribute('d', squares)
  return svg
}
