/** A letter of a script in which the next word follows without a space. Korean does that with its particles. */
export const UNSPACED = String.raw`[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}` +
  String.raw`\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]`

/** `www.` within a word, a file's path or an e-mail address begins nothing. */
const START = String.raw`\bhttps?://|(?<![\w@./\p{sc=Latin}-])www\.(?=[\p{L}\p{N}])`

/** Letters and digits of every script, but only the punctuation and symbols of ASCII. */
const CHARACTER = String.raw`[!#-;=?-_a-~\p{L}\p{M}\p{N}]`

/** The other signs that stand within words: Michelson–Morley, l’eau, 48°51, ダ・ヴィンチ, צה״ל, Persian's half space. */
const JOINER = String.raw`(?<=[\p{L}\p{N}])[–‐](?=[\p{L}\p{N}])|(?<=\p{sc=Latin})[’·](?=\p{sc=Latin})|` +
  String.raw`(?<=\d)°(?=\d)|(?<=[^\0-\x7f])[・·־׳״་\u200c\u200d](?=[^\0-\x7f\P{L}])`

/** The pattern of what may be an address. `addressIn` says how much of it is. */
export const CANDIDATE = `(?:${START})(?:${CHARACTER}|${JOINER}){1,16384}`

const SCHEME = /^https?:\/\//i
const TAIL = /[.,;:!?'*~]/
/** Where a sentence goes on without a space: after `.com` or a port, or after a comma. */
const HOST_END = new RegExp(
  String.raw`^(?:https?://)?[^/?#]*(?:\.[a-z]{2,}|[.:]\d+)(?=[ぁ-ゖ][^.]*$|${UNSPACED}[^./]*$)`, 'iu')
const CLAUSE_END = new RegExp(String.raw`[,;!]${UNSPACED}|(?:[とや和或]|(?<=${UNSPACED}))https?://`, 'u')

// In a path, these scripts may be the address (/wiki/東京) or the sentence (/aをご覧ください). Only the words can tell.

const UNSPACED_IN_PATH = new RegExp(String.raw`^((?:https?://)?[^/?#]+[/?#].*?)((?:${UNSPACED}|ｗ).*)`, 'iu')
/** Titles, tags and search terms mix scripts freely: JR東日本, SK텔레콤. The wikis of other languages have no such titles. */
const TITLE = new RegExp(String.raw`^(?!.*//(?!ja|zh|ko|th|lo|km|my|bo)\w\w\.(m\.)?wik).*` +
  String.raw`(wiki.*/|baike|(tags?|place|search)/|[?&]([qks]|wd|text|search|\w*query|keywords?)=)`)
const KOREAN_PARTICLE = '(?:에서?|으?로|[을를은는이가의와과도])$'
const PARTICLE = new RegExp(`^(?:[をはがでへｗ]|${KOREAN_PARTICLE})`)
/** Behind a slash, a word may begin as a particle does: /はやぶさ. */
const LONE_PARTICLE = new RegExp(`^(?:(?:[はがでへもにのと]|から|より)(?![ぁ-ゖー])|はこちら|${KOREAN_PARTICLE})`)
const GOES_ON = /[^ -~](?:[/_=&#-]|\.[a-z])/
/** How sentences about a link end. They count also behind an address in the same script. */
const PHRASE = new RegExp('を(?:ご|見て|参照|確認|チェック|[^を/]+(?:ください|下さい|ます|ました)$)|(?:で|から|より)(?:ご[覧確]|どうぞ|確認)|' +
  'にあります|(?:で(?:す|した)[ねよ]?|에서|를|입니다|(?:นะ)?(?:ครับ|ค่ะ|คะ))$')

/**
 * The address at the start of a candidate, without what belongs to the sentence around it. Empty if there is none.
 * @param {string} candidate
 */
export function addressIn(candidate) {
  const clause = withoutTail(beforeUnopenedBracket(candidate).split(CLAUSE_END, 1)[0])
  const address = withoutTail(HOST_END.exec(clause)?.[0] ?? beforeSentence(clause))
  return /^(https?:\/\/.|www\.[^./]+\.[^./])/i.test(address) ? address : ''
}

/** @param {string} text */
function withoutTail(text) {
  let end = text.length
  while (end > 0 && TAIL.test(text[end - 1])) end--
  return text.slice(0, end)
}

/** @param {string} clause */
function beforeSentence(clause) {
  const [, head, rest] = UNSPACED_IN_PATH.exec(clause) ?? []
  if (!rest) return clause
  return isSentence(head, rest) ? head.replace(/\($/, '') : head + rest.split(PHRASE, 1)[0]
}

/**
 * Whether the sentence goes on where the path changes to a script without spaces.
 * @param {string} head @param {string} rest
 */
function isSentence(head, rest) {
  // An address with percent-encoded letters has all of them encoded, so these plain ones belong to the sentence.
  if (/%[c-f][\da-f]/i.test(head)) return true
  const isWithinWord = /[a-z\d)][.?:(]?$/i.test(head)
  if (TITLE.test(head)) return isWithinWord && PARTICLE.test(rest)
  if (rest[0] === 'を') return true
  if (GOES_ON.test(rest)) return false
  if (!isWithinWord) return LONE_PARTICLE.test(rest)
  // Neither a word in katakana nor the unit of a date continues a sentence.
  return !/^(?:.[ァ-ヺ]|\d[年月日년월])/.test(head.slice(-1) + rest)
}

/**
 * Where an address leads.
 * @param {string} address
 */
export const targetOf = address => SCHEME.test(address) ? address : `https://${address}`

/** @param {string} text */
function beforeUnopenedBracket(text) {
  let depth = 0
  for (let index = 0; index < text.length; index++) {
    if ('([{'.includes(text[index])) depth++
    else if (')]}'.includes(text[index]) && --depth < 0) return text.slice(0, index)
  }
  return text
}
