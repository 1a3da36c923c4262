import { t } from '../../base/language.js'
import { whyNoMicrophone } from '../../base/microphone.js'
import { openMenu } from '../../base/ui/menu.js'
import { note } from '../../base/ui/notes.js'
import { noteNoCamera } from './actions.js'

/** @param {MediaStream | null} stream */
const settingsOf = stream => stream?.getTracks()[0]?.getSettings() ?? {}

/** @param {MediaStream | null} stream */
export const facesAway = stream => settingsOf(stream).facingMode === 'environment'

/**
 * Offers the microphones and the cameras. A phone has several lenses on each side, so its camera is only turned round.
 * @param {import('/client.js').Call} call @param {DOMRect} place
 */
export async function deviceMenu(call, place) {
  const devices = (await navigator.mediaDevices.enumerateDevices()).filter(({ deviceId }) => deviceId)
  /** @param {string} id */
  const useCamera = id => call.useDevice('camera', id).catch(noteNoCamera)
  /** @param {string} id */
  const useMicrophone = id => call.useDevice('microphone', id).catch(error => note(whyNoMicrophone(error)))
  /** @param {string} wanted @param {string} icon @param {MediaStream | null} used @param {(id: string) => void} use */
  const entries = (wanted, icon, used, use) => devices.filter(({ kind }) => kind === wanted)
    .map(({ deviceId, label }, index) => {
      const name = label || `${icon === 'video' ? t('Camera') : t('Microphone')} ${index + 1}`
      return deviceId === settingsOf(used).deviceId ? [icon, `${name} ✓`, null] : [icon, name, () => use(deviceId)]
    })
  const turn = ['video', t('Switch camera'), () => useCamera(facesAway(call.localVideo) ? 'user' : 'environment')]
  const canTurn = call.camera && matchMedia('(pointer: coarse)').matches
  openMenu(t('Camera and microphone'), [
    ...canTurn ? [turn] : entries('videoinput', 'video', call.localVideo, useCamera),
    ...entries('audioinput', 'microphone', call.localAudio, useMicrophone),
  ], place)
}
