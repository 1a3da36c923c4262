const NEAR_END = 48

/**
 * Holds what the user looks at in its place, while messages come, go and change their height around it. At the end of
 * the conversation it holds the end.
 */
export class ScrollAnchor {
  /** Whether the end of the page is the end of the conversation, and worth following. */
  follows = true
  /** A text grows all the time, so the least scrolling up has to let go of the end. */
  isGrowing = false

  #view
  #content
  /** Null: the end. */
  #held = null
  #offset = 0
  /** Where it has scrolled to hold an element. Only a place that the user scrolls to is the end for being near it. */
  #placed = -1
  /** Where `hold` has scrolled. */
  #top = -1
  /** `hold` has scrolled, and the event of that is still to come. */
  #hasScrolled = false

  constructor(view, content) {
    this.#view = view
    this.#content = content
    view.addEventListener('scroll', () => {
      const isOwn = this.#hasScrolled && view.scrollTop === this.#top
      this.#hasScrolled = false
      // The page may have changed between its own scrolling and this event. That shift is not the user's choice.
      if (isOwn && this.#held) this.hold()
      // The event of its own scrolling to the end comes late, when the view may have shrunk.
      if (!this.atEnd || !this.follows || view.scrollTop !== this.#top) this.#take()
    }, { passive: true })
    const sizes = new ResizeObserver(() => this.hold())
    sizes.observe(view)
    sizes.observe(content)
  }

  get atEnd() { return this.#held === null }

  /** The first message in view and its distance, for `restore`. Undefined at the end. */
  get place() { return this.atEnd ? undefined : this.placeInView }

  /** The same as `place`, but also at the end. */
  get placeInView() {
    const first = this.#held ?? this.firstInView()
    let item = first
    while (item && !item.message?.seq) item = item.nextElementSibling
    if (!item) return undefined
    const drift = this.#held ? this.#offset - this.#distance(first) : 0
    return { seq: item.message.seq, offset: this.#distance(item) + drift }
  }

  restore(element, offset) {
    this.#held = element
    this.#offset = offset
    this.hold()
  }

  /** Puts everything back where it was. Call it after a change of the page, before it is painted. */
  hold() {
    const { scrollHeight, scrollTop, clientHeight } = this.#view
    // If everything fits, no scroll event will tell that this is the end.
    if (this.#held && (!this.#held.isConnected || scrollHeight <= clientHeight)) this.#take()
    this.#view.scrollTop = this.atEnd ? scrollHeight : scrollTop + this.#distance(this.#held) - this.#offset
    this.#top = this.#view.scrollTop
    if (this.#top !== scrollTop) this.#hasScrolled = true
    if (this.#held) this.#placed = this.#top
  }

  toEnd() {
    this.#held = null
    this.hold()
  }

  toStart() {
    this.#view.scrollTop = 0
    this.#take()
  }

  /** Puts an element at a part of the view's height: 0 is the bottom, 1 the top. */
  to(element, part = 0.5) {
    this.#held = element
    this.#offset = -this.#view.clientHeight * part
    this.hold()
    this.#placed = this.#view.scrollTop
    // If nothing had to move, no scroll event tells that this is the end.
    this.#take()
  }

  #take() {
    const { scrollHeight, scrollTop, clientHeight } = this.#view
    const isExact = scrollTop === this.#placed || (this.isGrowing && scrollTop <= this.#top)
    const nearEnd = scrollHeight - scrollTop - clientHeight < (isExact ? 2 : NEAR_END)
    this.#held = nearEnd && this.follows ? null : this.firstInView()
    if (this.#held) this.#offset = this.#distance(this.#held)
  }

  firstInView() {
    const { top } = this.#view.getBoundingClientRect()
    return [...this.#content.children].find(child => child.getBoundingClientRect().bottom > top) ?? null
  }

  isInView(item) {
    const view = this.#view.getBoundingClientRect()
    const { top, bottom } = item.getBoundingClientRect()
    return bottom > view.top && top < view.bottom
  }

  /** The last message that can take the focus without scrolling on. */
  get lastInView() {
    if (this.atEnd) return this.#content.lastElementChild
    const { bottom } = this.#view.getBoundingClientRect()
    let item = this.firstInView()
    while (item?.nextElementSibling?.getBoundingClientRect().bottom <= bottom) item = item.nextElementSibling
    return item
  }

  /** From the bottom of the view, which is where a growing text field or keyboard takes its room. */
  #distance(element) {
    return element.getBoundingClientRect().top - this.#view.getBoundingClientRect().bottom
  }
}
