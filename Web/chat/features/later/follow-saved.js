import { followOriginal } from '../../conversation/originals.js'
import { later } from './state.js'

/** @typedef {import('/client.js').Message | null | undefined} Original */

/**
 * Shows a saved message until the returned function is called. The device's copy stands in until a node has answered.
 * @param {import('../../base/text/saved-note.js').Place} place @param {(original: Original) => void} show
 */
export function followSaved(place, show) {
  const state = later()
  /** @type {Original} */
  let fetched
  let isFollowing = true
  const stops = [state.follow(draw), followOriginal(place, original => {
    fetched = original
    draw()
  })]
  return () => {
    isFollowing = false
    for (const stop of stops) stop()
  }

  function draw() {
    const copy = state.originalOf(place)
    if (isFollowing) show(fetched === undefined || copy === null ? copy : fetched)
  }
}
