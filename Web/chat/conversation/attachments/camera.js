import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { openDialog } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { canReadCanvas } from './photo.js'

/** Takes a photo with the computer's camera. */
export async function show(taken) {
  if (!isSecureContext) return note(t('The camera needs an address that begins with https://.'))
  if (!canReadCanvas()) return note(t('This browser does not let the page read pictures. Allow it to use canvas data.'))
  const stream = await navigator.mediaDevices?.getUserMedia({ video: { width: 1920, height: 1080 } }).catch(() => {})
  if (!stream) return note(t('There is no camera, or this page may not use it.'))
  const video = element('video', { srcObject: stream, autoplay: true, muted: true, playsInline: true })
  const button = element('button', { type: 'button', className: 'primary', disabled: true }, t('Take photo'))
  const dialog = openDialog(t('Camera'), element('figure', {}, video), button)
  dialog.className = 'viewer'
  dialog.addEventListener('close', () => stream.getTracks().forEach(track => track.stop()))
  video.addEventListener('playing', () => { button.disabled = false })
  button.addEventListener('click', () => {
    const canvas = element('canvas', { width: video.videoWidth, height: video.videoHeight })
    canvas.getContext('2d').drawImage(video, 0, 0)
    canvas.toBlob(photo => taken(new File([photo], 'Photo.jpg', { type: photo.type })), 'image/jpeg')
    dialog.close()
  })
}
