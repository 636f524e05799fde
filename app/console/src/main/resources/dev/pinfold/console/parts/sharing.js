// The actions that share and download content through the gateway.

import { html } from '../lit-html/lit-html.js'
import { query } from '../core/api.js'
import { sharesOrigin } from '../core/place.js'
import { date, t } from '../core/text.js'
import { button, copyable, gatewayLink, quiet } from './bits.js'
import { dialog } from './form.js'

const withQuery = (url, values) => query(values) ? `${url}${url.includes('?') ? '&' : '?'}${query(values)}` : url

/** A folder is downloaded as a tar archive. */
export function sharing ({ url, expires }, name, isDirectory) {
  if (!url || sharesOrigin(url)) return ''
  const filename = name.trim().replaceAll('/', '-')
  const share = () => dialog(t('share'), [
    copyable(isDirectory ? url : withQuery(url, { filename })),
    quiet(expires ? t('files.signed', { time: date(expires) }) : t('share.public'))
  ])
  const download = withQuery(url, isDirectory ? { format: 'tar', download: true, filename: filename && `${filename}.tar` } : { download: true, filename })
  return html`${gatewayLink(url)}${button(t('share'), share)}<a class="button" href=${download} target="_blank" rel="noopener noreferrer">${t('download')}</a>`
}
