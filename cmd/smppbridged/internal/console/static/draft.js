
// An unsaved policy stays in the tab's storage, so that it outlasts a reload, the login and the node.
// Applying it, discarding it and logging out remove it.

const draftKey = 'policy-draft';

// useStorage returns null if the browser denies the storage, or the storage is full.
function useStorage(use) {
  try {
    return use(sessionStorage);
  } catch (error) {
    return null;
  }
}

function thisPage() {
  return location.origin + location.pathname;
}

function readDraft() {
  return JSON.parse(useStorage(storage => storage.getItem(draftKey)));
}

function writeDraft(draft) {
  removeDraft(); // An outdated draft must not remain if the new one is too large.
  useStorage(storage => storage.setItem(draftKey, JSON.stringify(draft)));
}

function removeDraft() {
  useStorage(storage => storage.removeItem(draftKey));
}

function saveDraft({elements}, isApplying) {
  const user = document.body.dataset.user;
  writeDraft({user, text: elements.document.value, base: elements.base.value, page: thisPage(), isApplying});
  // After Back, the browser must restore the text only if the storage cannot.
  elements.document.setAttribute('autocomplete', readDraft() ? 'off' : 'on');
}

function restoreDraft(form, draft) {
  const {document: text, base} = form.elements;
  if (text.value !== draft.text) {
    text.value = draft.text;
    base.value = draft.base;
    document.getElementById('draft-restored').hidden = false;
    // The remarks on a posted text do not apply to this one.
    document.getElementById('remarks').hidden = 'address' in document.body.dataset;
    text.dataset.line = '';
  }
  saveDraft(form, false);
}

// trackDraft serves the form of the editor and that of the review.
function trackDraft(form, draft) {
  const isEditor = form.querySelector('.editor') !== null;
  const changesNothing = !isEditor && form.querySelector('[value=apply]') === null;
  if ('newest' in form.dataset) {
    if (changesNothing) removeDraft();
    else saveDraft(form, false);
  } else if (draft && isEditor) {
    restoreDraft(form, draft);
  } else if (draft && draft.text === form.elements.document.value) {
    saveDraft(form, false);
  }
  let button;
  form.addEventListener('click', ({target}) => {
    button = target;
    if (target.matches('a[href="/policy"]')) removeDraft();
  });
  form.addEventListener('submit', () => saveDraft(form, button !== undefined && button.value === 'apply'));
  form.addEventListener('input', () => saveDraft(form, false));
  form.addEventListener('change', () => saveDraft(form, false));
}

// followDraft serves all other pages.
function followDraft(draft) {
  const isDone = 'done' in document.body.dataset;
  const isItsPage = draft.page === thisPage();
  const answersApply = draft.isApplying && draft.page === document.referrer;
  if (isDone && isItsPage || answersApply && (isDone || location.pathname === '/policy')) {
    removeDraft();
    return;
  }
  writeDraft(Object.assign(draft, {isApplying: false}));
  const isExpired = isItsPage && location.pathname.startsWith('/forms/');
  if (isExpired) location.replace('/policy/edit');
  const offer = document.getElementById('draft-offer');
  if (offer) offer.hidden = false;
}

forEachOnPage('body[data-user]', body => {
  const stored = readDraft();
  if (stored && stored.user !== body.dataset.user) removeDraft();
  const draft = readDraft(), form = document.getElementById('draft');
  if (form) trackDraft(form, draft);
  else if (draft) followDraft(draft);
});

document.addEventListener('click', ({target}) => {
  if (target.matches('[formaction="/logout"]')) removeDraft();
});
