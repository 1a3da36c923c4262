import { element, layer } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { whyNoMicrophone } from '../../base/microphone.js'
import { roost } from '../../base/roost.js'
import { note } from '../../base/ui/notes.js'

// What the user does with a call, and what they are told if it does not work.

/** @typedef {import('/client.js').Call} Call */

export const styles = 'features/calls/calls.css'

/**
 * The people and rings for which the browser may be asking for the microphone. A second click must not ask again.
 * @type {Set<string>}
 */
const beginning = new Set()
/** Unlike a note, this stays for as long as the browser asks for the microphone or opens it. */
const waiting = element('p', { className: 'notice waiting', role: 'status' })

/**
 * Calls somebody. The window opens when the client has the call.
 * @param {import('/client.js').User} person @param {boolean} video
 */
export const show = (person, video) => begin(person.id, () => roost.startCall(person.id, { video }), video)

/** @param {Call} call */
export const answer = (call, video = call.video) => begin(call.id, () => call.answer({ video }), video)

/** @param {Call} call */
export const toggleMute = call => call.setMuted(!call.muted).catch(error => note(whyNoMicrophone(error)))

/** @param {Call} call */
export const toggleCamera = call => call.setCamera(!call.camera).catch(noteNoCamera)

/**
 * Closing the browser's picker is an error too, and needs no words. Only its message tells it from a system's refusal.
 * @param {Call} call
 */
export const toggleScreen = call => call.setScreen(!call.screen).catch(({ name, message }) => {
  if (name === 'NotAllowedError' && !/system|policy/i.test(message)) return
  note(t('The screen cannot be shared. Allow this browser to record it in the settings of your system.'))
})

/**
 * Says why a call has ended, if that was nobody's choice.
 * @param {Call} call
 */
export function noteFailure({ ending, error }) {
  waiting.remove()
  if (error) note(whyNoCall(error))
  if (ending === 'failed') note(t('The call could not connect. Try another network, or tell whoever runs this server.'))
  if (ending === 'lost') note(t('The connection was lost.'))
}

/** @param {string} id of the person or the ring @param {() => Promise<void>} work @param {boolean} wantsCamera */
async function begin(id, work, wantsCamera) {
  if (beginning.has(id)) return
  beginning.add(id)
  waiting.textContent = t('Waiting for the microphone…')
  layer().querySelector('.notice')?.remove()
  layer().append(waiting)
  try {
    await work()
    const { call } = roost
    if (wantsCamera && call && !['ringing', 'ended'].includes(call.state) && !call.camera) noteNoCamera()
  } catch (/** @type {any} */ error) {
    note(whyNoCall(error))
  } finally {
    beginning.delete(id)
    waiting.remove()
  }
}

export const noteNoCamera = () => note(t('There is no camera, or this page may not use it.'))

/** @param {Error & { code?: unknown }} error */
function whyNoCall(error) {
  if (error instanceof DOMException) return whyNoMicrophone(error)
  switch (error.code) {
    case 'insecure': return t('The microphone needs an address that begins with https://.')
    case 'no_webrtc': return t('This browser cannot make calls.')
    case 'in_call': return t('You already have a call. End it first.')
    case 'not_allowed': return /already have a call/.test(error.message)
      ? t('Your last call with this person is still on, perhaps on another device. End it, or wait a moment.')
      : t('You cannot call this person now.')
    // An error without a code is a module that could not be loaded.
    default: return explain(error.code ? error : { code: 'unreachable' })
  }
}
