// Refreshes the page without a reload, and searches while typing. Without JavaScript, the page
// reloads itself.
(function () {
  'use strict';
  const interval = 5000; // milliseconds
  const live = (root) => [...root.querySelectorAll('[data-live]')];
  const ids = (root) => live(root).map((e) => e.id).join(' ');

  // replace shows a new version of an element. It keeps scroll positions and the focus. While
  // text in the element is selected, it only marks the element as outdated.
  function replace(old, fresh) {
    if (old.outerHTML === fresh.outerHTML) return;
    const selection = document.getSelection();
    if (!selection.isCollapsed && old.contains(selection.anchorNode)) {
      old.classList.add('paused');
      return;
    }
    const scrolled = [...old.querySelectorAll('.scroll')].map((e) => e.scrollLeft);
    const focusable = 'a, [tabindex]';
    const focus = [...old.querySelectorAll(focusable)].indexOf(document.activeElement);
    old.replaceWith(fresh);
    fresh.querySelectorAll('.scroll').forEach((e, i) => { e.scrollLeft = scrolled[i] || 0; });
    if (focus >= 0) fresh.querySelectorAll(focusable)[focus]?.focus({ preventScroll: true });
  }

  // showUnknown withdraws the status in the title and the header. The next refresh that succeeds restores it.
  function showUnknown() {
    document.title = 'unknown · ' + document.querySelector('h1').textContent;
    const health = document.getElementById('health');
    if (!health) return;
    health.className = 'health unknown';
    health.textContent = 'unknown';
  }

  let lost = null; // since when evenkeel does not respond
  async function refresh() {
    const address = location.href;
    try {
      const response = await fetch(address, { signal: AbortSignal.timeout(2 * interval), cache: 'no-store' });
      if (response.status >= 500) throw new Error(response.statusText);
      const page = new DOMParser().parseFromString(await response.text(), 'text/html');
      if (address !== location.href) return; // the search has changed meanwhile
      // A proxy may answer in evenkeel's place, for example with a login form.
      if (!page.getElementById('connection')) throw new Error('not a page of evenkeel');
      document.title = page.title;
      if (ids(document) !== ids(page)) {
        document.querySelector('main').replaceWith(document.importNode(page.querySelector('main'), true));
      }
      for (const e of live(page)) {
        const old = document.getElementById(e.id);
        if (old) replace(old, document.importNode(e, true));
      }
      lost = null;
    } catch {
      lost = lost || new Date();
      showUnknown();
    }
    document.body.classList.toggle('lost', lost !== null);
    const text = lost ? 'Status unknown: evenkeel has not responded since ' + lost.toISOString().slice(11, 19) + ' UTC. The data below is stale.' : '';
    const connection = document.getElementById('connection');
    if (connection.textContent !== text) connection.textContent = text;
  }

  let typing = 0;
  document.addEventListener('input', (event) => {
    const form = event.target.closest('form.search');
    if (!form) return;
    clearTimeout(typing);
    typing = setTimeout(() => {
      history.replaceState(null, '', '?' + new URLSearchParams(new FormData(form)));
      refresh();
    }, 150);
  });
  document.addEventListener('change', (event) => {
    if (!event.target.matches('.owners select')) return;
    // The URL has the current search, which may have changed since the form was rendered.
    const query = new URLSearchParams(location.search);
    query.delete('page');
    query.delete('before');
    query.delete('owner');
    if (event.target.value) query.set('owner', event.target.value);
    location.search = query;
  });
  // The Back button would otherwise show the owner that was selected last.
  window.addEventListener('pageshow', () => document.querySelector('.owners')?.reset());
  document.addEventListener('visibilitychange', () => { if (!document.hidden) refresh(); });
  setInterval(() => { if (!document.hidden) refresh(); }, interval);
})();
