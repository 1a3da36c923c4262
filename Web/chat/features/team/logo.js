import { chooseFiles, element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { currentTeam, learnTeam } from '../../base/team.js'
import { readPicture } from '../../conversation/attachments/photo-button.js'

/** The logo travels with each visit, so it is kept small. */
const PIXELS = 128
const MAX_BYTES = 32_768

/** The team's logo with the buttons that change it. A change is saved at once. */
export function logoPicker() {
  const picture = element('img', { alt: '', referrerPolicy: 'no-referrer' })
  const pick = () => chooseFiles({ accept: 'image/*' }, (/** @type {File[]} */ [file]) => attempt(save(file), 'team'))
  const choose = element('button', { type: 'button', onclick: pick }, t('Choose a logo'))
  const remove = element('button', { type: 'button', onclick: () => attempt(save(null), 'team') }, t('Remove'))
  draw()
  return Object.assign(element('div', { className: 'logo-picker' }, picture, choose, remove), { draw })

  function draw() {
    picture.src = currentTeam()?.logo ?? 'icon.svg'
    remove.hidden = !currentTeam()?.logo
  }

  /** @param {File | null} file */
  async function save(file) {
    learnTeam(await roost.team.update({ logo: file && await shrink(file) }))
    draw()
    choose.focus()
  }
}

/**
 * Returns a data URL of the whole picture, with its transparency and without its metadata.
 * @param {File} file @returns {Promise<string>}
 */
async function shrink(file) {
  const bitmap = await readPicture(file)
  for (let side = PIXELS; ; side *= 0.8) {
    const scale = side / Math.max(bitmap.width, bitmap.height)
    const [width, height] = [bitmap.width, bitmap.height].map(length => Math.ceil(length * scale))
    const canvas = element('canvas', { width, height })
    Object.assign(canvas.getContext('2d'), { imageSmoothingQuality: 'high' }).drawImage(bitmap, 0, 0, width, height)
    // Safari makes a PNG instead, which may be too large at the full size.
    const url = canvas.toDataURL('image/webp', 0.9)
    if (url.length > MAX_BYTES) continue
    bitmap.close()
    return url
  }
}
