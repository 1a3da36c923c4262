import { holdAudio } from '../../conversation/sound.js'

/**
 * The sounds of a call. Each repeats after `period` seconds, and its notes are `[hertz, start, length]` in seconds.
 * @type {Record<string, { period: number, volume: number, notes: number[][] } | undefined>}
 */
const TONES = {
  ringing: { period: 2.5, volume: 0.25, notes: [[659, 0, 0.3], [880, 0.2, 0.4], [659, 0.7, 0.3], [880, 0.9, 0.6]] },
  calling: { period: 4, volume: 0.08, notes: [[425, 0, 1]] },
}

/** Seconds in which a note swells and fades, so that it does not click. */
const FADE = 0.03

/**
 * Plays the sound of a call's state, if it has one. Browsers stay silent on a page that the user has never touched.
 * @param {import('/client.js').Call['state']} state @returns {() => void} what ends it
 */
export function playTone(state) {
  const tone = TONES[state]
  if (!tone) return () => {}
  const { context, release } = holdAudio()
  const buffer = context.createBuffer(1, tone.period * context.sampleRate, context.sampleRate)
  const samples = buffer.getChannelData(0)
  for (const [hertz, start, length] of tone.notes) {
    const first = Math.round(start * context.sampleRate)
    for (let index = 0; index < length * context.sampleRate; index++) {
      const time = index / context.sampleRate
      const level = tone.volume * Math.min(1, time / FADE, (length - time) / FADE)
      samples[first + index] += level * Math.sin(2 * Math.PI * hertz * time)
    }
  }
  const source = new AudioBufferSourceNode(context, { buffer, loop: true })
  source.connect(context.destination)
  source.start()
  return () => {
    source.stop()
    release()
  }
}
