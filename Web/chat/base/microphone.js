import { t } from './language.js'

/**
 * Says why the microphone cannot be used.
 * @param {Error} error of `getUserMedia`
 */
export function whyNoMicrophone({ name }) {
  if (name === 'NotAllowedError') return t('This page may not use the microphone. Allow it in your browser.')
  return name === 'NotFoundError' ? t('No microphone was found. Connect one and try again.')
    : t('The microphone does not work. Another app may be using it.')
}
