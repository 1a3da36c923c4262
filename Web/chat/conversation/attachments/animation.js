// Removes the metadata from pictures without drawing them anew. Each function gives the parts that remain, or null for a
// still picture unless that is wanted.

/** The chunks that draw a picture. All others are left out, known or not. */
const PNG_CHUNKS = /^(IHDR|PLTE|IDAT|IEND|tRNS|acTL|fcTL|fdAT|gAMA|cHRM|sRGB)$/
const WEBP_CHUNKS = /^(VP8X|ANIM|ANMF)$/
/** In WebP's header: it has a colour profile, Exif, XMP. */
const WEBP_METADATA_FLAGS = 0x20 | 0x08 | 0x04

/** @param {Uint8Array} bytes @param {number} start @param {number} length */
const letters = (bytes, start, length) => String.fromCharCode(...bytes.subarray(start, start + length))

/** @param {Uint8Array} bytes */
const numbers = bytes => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)

/** @param {Uint8Array} bytes */
export function barePNG(bytes, takesStill = false) {
  const kept = [bytes.subarray(0, 8)]
  let isAnimated = false
  for (let start = 8, name = ''; name !== 'IEND';) {
    const end = start + 12 + numbers(bytes).getUint32(start)
    name = letters(bytes, start + 4, 4)
    isAnimated ||= name === 'acTL'
    if (name === 'IDAT' && !isAnimated && !takesStill) return null
    if (PNG_CHUNKS.test(name)) kept.push(bytes.subarray(start, end))
    start = end
  }
  return kept
}

/** @param {Uint8Array} bytes */
export function bareWebP(bytes) {
  if (letters(bytes, 12, 4) !== 'VP8X' || !(bytes[20] & 0x02)) return null
  const header = Uint8Array.from(bytes.subarray(0, 30))
  const kept = [header]
  for (let start = header.length; start < numbers(bytes).getUint32(4, true) + 8;) {
    const size = numbers(bytes).getUint32(start + 4, true)
    const end = start + 8 + size + size % 2
    if (WEBP_CHUNKS.test(letters(bytes, start, 4))) kept.push(bytes.subarray(start, end))
    start = end
  }
  header[20] &= ~WEBP_METADATA_FLAGS
  numbers(header).setUint32(4, kept.reduce((sum, part) => sum + part.length, -8), true)
  return kept
}

/** @param {Uint8Array} bytes */
export function bareGIF(bytes, takesStill = false) {
  const [EXTENSION, IMAGE, TRAILER, TIMING] = [0x21, 0x2c, 0x3b, 0xf9]
  /** @param {number} flags */
  const palette = flags => flags & 0x80 ? 6 << (flags & 7) : 0
  let start = 13 + palette(bytes[10])
  const kept = [bytes.subarray(0, start)]
  let frames = 0
  while (bytes[start] === EXTENSION || bytes[start] === IMAGE) {
    const isImage = bytes[start] === IMAGE
    let end = isImage ? start + 11 + palette(bytes[start + 9]) : start + 2
    while (bytes[end]) end += bytes[end] + 1
    const isLoop = letters(bytes, start + 3, 11) === 'NETSCAPE2.0'
    if (isImage || isLoop || bytes[start + 1] === TIMING) kept.push(bytes.subarray(start, end + 1))
    if (isImage) frames++
    start = end + 1
  }
  return frames > 1 || takesStill ? [...kept, Uint8Array.of(TRAILER)] : null
}
