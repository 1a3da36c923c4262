const LETTER = String.raw`\p{sc=Latin}\d`
const DIGIT = String.raw`[\d٠-٩۰-۹０-９]`

/** Not within a path, and not before one, as in `git@example.org:ann/app`. */
const EMAIL = String.raw`(?<![${LETTER}@/]|[${LETTER}][._+'-])[${LETTER}][${LETTER}._+'-]{0,63}@` +
  String.raw`(?:[${LETTER}-]{1,63}\.){1,8}(?!(?:png|jpe?g|svg)\b)[a-z]{2,24}(?![${LETTER}@]|[.:/-][\w~/])`
/** All digits that belong together, so that no part of an account number or an amount is taken for a phone number. */
const NUMBER = String.raw`\(?[+＋]?${DIGIT}(?:(?:\) ?| ?\(| / |[ \u00a0./‑－-])?${DIGIT})*`
const CANDIDATE = new RegExp(`(?<email>${EMAIL})|${NUMBER}`, 'giu')

/** What makes digits a part of something else: a word, a path, a time, an amount or a sum. */
const BEFORE = /(?:[\w#=/*\p{Sc}]|\d[,:]|\w-|\p{Sc} )$/u
const AFTER = /^(?:[\w@%=]|[,:]\d|-\w| ?[%\p{Sc}])/u
/** With a country's code, with a leading zero, or as North America writes it. */
const FORMS = [
  /^\(?(?:\+[1-9]|00[1-9]\d? |0[1-9])[^.]*$/, /^0\d(?:\.\d\d){4}$/,
  /^(?:\+?1[ .-])?(?:\([2-9]\d\d\) ?|[2-9]\d\d[.-])\d{3}[.-]\d{4}$/,
]
/** A date, a round amount, or an American postal code. */
const NO_PHONE = /^\d\d([ /-])\d\d?\1(?:19|20)\d\d\b|^\d\d([/-])\d\d\2\d\d |000 000$|^\d{5}-\d{4}$/

/**
 * Cuts a text at its e-mail addresses and phone numbers, and has `link` make something of each.
 * @template Link @param {string} text @param {(target: string, label: string) => Link} link
 * @param {boolean} isCut the text goes on, so that what stands at its end may be only half of one
 * @returns {(string | Link)[]}
 */
export function withContacts(text, link, isCut = false) {
  let from = 0
  const parts = findContacts(text).filter(({ end }) => !isCut || end < text.length - 2).flatMap(({ start, end }) => {
    const [before, contact] = [text.slice(from, start), text.slice(start, end)]
    from = end
    return [before, link(targetOf(contact), contact)]
  })
  return [...parts, text.slice(from)].filter(Boolean)
}

/**
 * A number counts only in a form that little else has.
 * @param {string} text @returns {{ start: number, end: number }[]}
 */
function findContacts(text) {
  return [...text.matchAll(CANDIDATE)].flatMap(({ 0: found, index = 0, groups }) => {
    const end = index + found.length
    const start = found[0] === '(' && !found.includes(')') ? index + 1 : index
    const standsAlone = () => !BEFORE.test(text.slice(Math.max(0, start - 2), start)) &&
      !AFTER.test(text.slice(end, end + 2))
    return groups?.email || (isPhone(inASCII(text.slice(start, end))) && standsAlone()) ? { start, end } : []
  })
}

/** @param {string} number */
function isPhone(number) {
  const digits = number.replace(/\D/g, '').length
  const [fewest, most] = /^\(?(\+|00)/.test(number) ? [8, 15] : /\D/.test(number) ? [9, 13] : [10, 11]
  return fewest <= digits && digits <= most && FORMS.some(form => form.test(number)) && !NO_PHONE.test(number)
}

/**
 * In each of these scripts, the last four bits of a digit's code are its value.
 * @param {string} number
 */
const inASCII = number =>
  number.normalize('NFKC').replaceAll('‐', '-').replace(/[٠-٩۰-۹]/g, digit => `${digit.charCodeAt(0) % 16}`)

/**
 * Where an e-mail address or a phone number leads. The zero in `+49 (0)30` is not dialled.
 * @param {string} contact
 */
const targetOf = contact => contact.includes('@') ? `mailto:${contact}`
  : `tel:${inASCII(contact).replace(/(?<=\+\d+ ?)\(0\)|[^\d+]/g, '')}`
