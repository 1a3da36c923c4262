import { chooseFiles, element, icon } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { openMenu, placeOf } from '../../base/ui/menu.js'
import { canReadCanvas, encode } from './photo.js'

const PIXELS = 256

/**
 * The photo of a person or a group, as the button that changes it.
 * @param {() => { avatar: string | null }} who @param {(photo: Blob | null) => Promise<unknown>} save
 * @returns {HTMLElement}
 */
export function photoButton(who, save) {
  const avatar = element('roost-avatar')
  const button = element('button', { type: 'button', className: 'plain photo', ariaHasPopup: 'menu' },
    avatar, icon('camera', t('Change photo')))
  /** @param {File | null} file */
  const change = async file => {
    button.ariaBusy = true
    await attempt(Promise.resolve(file && square(file)).then(save), 'upload')
    button.ariaBusy = false
    avatar.show(who())
  }
  const choose = () => chooseFiles({ accept: 'image/*' }, (/** @type {File[]} */ [file]) => change(file))
  button.onclick = (/** @type {MouseEvent} */ event) => openMenu(t('Change photo'), [
    ['camera', t('Choose a photo'), choose], who().avatar && ['delete', t('Remove the photo'), () => change(null)],
  ], placeOf(event))
  avatar.show(who())
  return button
}

/** @param {File} file */
export function readPicture(file) {
  if (!canReadCanvas()) {
    throw new Error(t('This browser does not let the page read pictures. Allow it to use canvas data.'))
  }
  return createImageBitmap(file).catch(() => {
    throw new Error(t('This browser cannot read {file}. Choose a JPEG or PNG picture.', { file: file.name }))
  })
}

/**
 * The middle of a picture, small and without its metadata.
 * @param {File} file
 */
async function square(file) {
  const bitmap = await readPicture(file)
  const side = Math.min(bitmap.width, bitmap.height)
  const canvas = element('canvas', { width: PIXELS, height: PIXELS })
  const context = Object.assign(canvas.getContext('2d'), { fillStyle: 'white', imageSmoothingQuality: 'high' })
  context.fillRect(0, 0, PIXELS, PIXELS)
  context.drawImage(bitmap, (bitmap.width - side) / 2, (bitmap.height - side) / 2, side, side, 0, 0, PIXELS, PIXELS)
  bitmap.close()
  return new File([await encode(canvas, 'image/jpeg')], 'photo.jpg', { type: 'image/jpeg' })
}
