/**
 * A picture's zoom: its scale, and how many pixels its centre lies from the centre of the stage.
 * @typedef {{ scale: number, x: number, y: number }} View
 * @typedef {{ x: number, y: number }} Point
 * @typedef {{ width: number, height: number }} Size
 */

/** @type {View} */
export const WHOLE = { scale: 1, x: 0, y: 0 }
const MIN_LARGEST_SCALE = 8
const STEP = 1.5
const DOUBLE_CLICK_SCALE = 2.5
const PAN_PIXELS = 80
/** So many pixels of a wheel's turn double the scale. A pinch on a touchpad arrives as a slow wheel with Ctrl. */
const WHEEL_PIXELS = 300
const TOUCHPAD_PIXELS = 70
const PIXELS_PER_LINE = 30

/** @param {number} value @param {number} least @param {number} most */
const clamp = (value, least, most) => Math.min(Math.max(value, least), most)

/**
 * Scales a view by a factor, and moves the spot that was at `from` to `to`. No edge of the picture leaves the edge of
 * the stage, and a picture that is smaller than the stage stays in its middle.
 * @param {View} view @param {{ factor?: number, from?: Point, to?: Point }} change with points from the stage's centre
 * @param {Size} picture its natural size @param {Size} stage
 * @returns {View}
 */
export function changeView(view, { factor = 1, from = WHOLE, to = from }, picture, stage) {
  const fit = Math.min(1, stage.width / picture.width, stage.height / picture.height)
  // A long screenshot needs more than the usual scale to become legible.
  const scale = clamp(view.scale * factor, 1, Math.max(MIN_LARGEST_SCALE, 2 / fit))
  /** @param {'x' | 'y'} axis @param {'width' | 'height'} side */
  const offset = (axis, side) => {
    const room = Math.max(0, (picture[side] * fit * scale - stage[side]) / 2)
    return room && clamp(to[axis] - (from[axis] - view[axis]) * scale / view.scale, -room, room)
  }
  return { scale, x: offset('x', 'width'), y: offset('y', 'height') }
}

/** Zooms and pans the image in a stage: by wheel, double click, drag, pinch and keys. */
export class Zoom {
  #stage
  #view = WHOLE
  /** @type {Map<number, Point>} Where each finger, or the pressed mouse, is. */
  #pointers = new Map()

  /** @param {HTMLElement} stage */
  constructor(stage) {
    this.#stage = stage
    stage.addEventListener('wheel', event => this.#turnWheel(event), { passive: false })
    stage.addEventListener('dblclick', event =>
      this.#change({ factor: this.isZoomed ? 0 : DOUBLE_CLICK_SCALE, from: this.#pointOf(event) }))
    stage.addEventListener('pointerdown', event => {
      if (!this.#image || event.button) return
      this.#pointers.set(event.pointerId, this.#pointOf(event))
      this.#image.setPointerCapture(event.pointerId)
    })
    stage.addEventListener('pointermove', event => this.#movePointer(event))
    stage.addEventListener('pointerup', ({ pointerId }) => this.#pointers.delete(pointerId))
    stage.addEventListener('pointercancel', ({ pointerId }) => this.#pointers.delete(pointerId))
    new ResizeObserver(() => this.#change({})).observe(stage)
  }

  get isZoomed() { return this.#view.scale > 1 }

  get #image() { return this.#stage.querySelector('img') }

  reset() {
    this.#pointers.clear()
    this.#show(WHOLE)
  }

  zoomIn() { this.#change({ factor: STEP }) }

  zoomOut() { this.#change({ factor: 1 / STEP }) }

  /**
   * Returns whether the key was one of the zoom's. The arrows are only while it is zoomed in.
   * @param {string} key
   */
  useKey(key) {
    const x = Number(key === 'ArrowLeft') - Number(key === 'ArrowRight')
    const y = Number(key === 'ArrowUp') - Number(key === 'ArrowDown')
    if (key === '+' || key === '=') this.zoomIn()
    else if (key === '-') this.zoomOut()
    else if (key === '0') this.reset()
    else if (this.isZoomed && (x || y)) this.#change({ to: { x: x * PAN_PIXELS, y: y * PAN_PIXELS } })
    else return false
    return true
  }

  /** @param {WheelEvent} event */
  #turnWheel(event) {
    if (!this.#image) return
    event.preventDefault()
    const pixels = event.deltaY * (event.deltaMode ? PIXELS_PER_LINE : 1)
    const factor = 2 ** clamp(-pixels / (event.ctrlKey ? TOUCHPAD_PIXELS : WHEEL_PIXELS), -1, 1)
    this.#change({ factor, from: this.#pointOf(event) })
  }

  /**
   * One pointer drags. With two, the picture follows their middle and their distance.
   * @param {PointerEvent} event
   */
  #movePointer(event) {
    const from = this.#pointers.get(event.pointerId)
    if (!from) return
    const to = this.#pointOf(event)
    this.#pointers.set(event.pointerId, to)
    const other = [...this.#pointers.values()].find(point => point !== to)
    if (!other) return this.#change({ from, to })
    const distance = (/** @type {Point} */ { x, y }) => Math.max(1, Math.hypot(x - other.x, y - other.y))
    const middle = (/** @type {Point} */ { x, y }) => ({ x: (x + other.x) / 2, y: (y + other.y) / 2 })
    this.#change({ factor: distance(to) / distance(from), from: middle(from), to: middle(to) })
  }

  /** @param {MouseEvent} event */
  #pointOf({ clientX, clientY }) {
    const { left, top, width, height } = this.#stage.getBoundingClientRect()
    return { x: clientX - left - width / 2, y: clientY - top - height / 2 }
  }

  /** @param {Parameters<typeof changeView>[1]} change */
  #change(change) {
    const image = this.#image
    if (!image?.naturalWidth || !this.#stage.clientHeight) return
    const picture = { width: image.naturalWidth, height: image.naturalHeight }
    this.#show(changeView(this.#view, change, picture, this.#stage.getBoundingClientRect()))
  }

  /** @param {View} view */
  #show(view) {
    this.#view = view
    this.#stage.classList.toggle('zoomed', this.isZoomed)
    this.#image?.style.setProperty('transform', `translate(${view.x}px, ${view.y}px) scale(${view.scale})`)
  }
}
