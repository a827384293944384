
// A file that is too large is refused before it travels.
forEachOnPage('input[data-max-mib]', input => {
  input.addEventListener('change', () => {
    const tooLarge = Array.from(input.files).some(file => file.size > input.dataset.maxMib * 2 ** 20);
    input.setCustomValidity(tooLarge ? input.dataset.tooLarge : '');
    input.reportValidity();
  });
});

// A link into a closed row or panel opens it. Only recent browsers do that by themselves.
document.addEventListener('click', event => {
  const link = event.target.closest('.flow a[href^="#"]');
  const target = link && document.getElementById(link.hash.slice(1));
  const closed = target && target.closest('details');
  if (closed) closed.open = true;
});
